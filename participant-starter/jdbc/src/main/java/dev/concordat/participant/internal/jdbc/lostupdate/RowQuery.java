package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Fragment;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** Builds a query that repeats conditions of the application's statements, with their parameters. */
final class RowQuery {

    private final StringBuilder sql = new StringBuilder();
    private final List<Argument> arguments = new ArrayList<>();

    private record Argument(Parameters source, int index) {}

    RowQuery append(String text) {
        sql.append(text);
        return this;
    }

    /** Appends the condition that all parts hold. */
    RowQuery append(List<Fragment> parts, Parameters source) {
        StringJoiner all = new StringJoiner(") and (", "(", ")").setEmptyValue("1 = 1");
        for (Fragment part : parts) {
            all.add(part.text());
            part.parameters().forEach(index -> arguments.add(new Argument(source, index)));
        }
        return append(all.toString());
    }

    String sql() {
        return sql.toString();
    }

    void bind(PreparedStatement statement) throws SQLException {
        for (int position = 0; position < arguments.size(); position++) {
            Argument argument = arguments.get(position);
            argument.source().bind(argument.index(), statement, position + 1);
        }
    }
}
