package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A table in a {@code FROM} clause, or the target of a write.
 *
 * @param alias the name that qualifies its columns
 * @param rest what follows the table and its alias
 */
record TableReference(Name table, String alias, Tokens rest) {

    private static final Set<String> NO_ALIAS = Expressions.words("""
            on using left right full inner cross natural outer join straight_join use force ignore partition tablesample for where set""");
    private static final Set<String> LIST_START = Set.of("from", "join", "straight_join", "update", "using", "table");
    private static final Set<String> LIST_END = Expressions.words(
            "select where group having window order limit offset fetch for union intersect except set returning ;");

    /** Returns null unless the tokens begin with the name of a table. */
    static @Nullable TableReference of(Tokens tokens) {
        int start = tokens.get(0).is("only") ? 1 : 0;
        int end = tokens.afterName(start);
        Name table = Name.of(tokens.slice(start, end));
        if (table == null || tokens.get(end).is("(") || tokens.get(start).is("lateral")) {
            return null;
        }
        int alias = tokens.get(end).is("as") ? end + 1 : end;
        return tokens.get(alias).isName() && !tokens.get(alias).isOneOf(NO_ALIAS)
                ? new TableReference(table, tokens.get(alias).value(), tokens.from(alias + 1))
                : new TableReference(table, table.value(), tokens.from(end));
    }

    /** Lists the tables at any depth, once for each occurrence. A few other names may be among them. */
    static List<Name> allIn(Tokens tokens) {
        List<Name> tables = new ArrayList<>();
        BitSet inList = new BitSet();
        boolean expected = false;
        for (int index = 0; index < tokens.size(); index++) {
            Token token = tokens.get(index);
            if (token.is("(")) {
                inList.set(token.depth() + 1, expected);
            } else if (token.isOneOf(LIST_END)) {
                inList.clear(token.depth());
                expected = false;
            } else if (startsList(tokens, index) || (token.is(",") && inList.get(token.depth()))) {
                inList.set(token.depth());
                expected = true;
            } else if (expected && !token.is("only")) {
                Optional.ofNullable(Name.of(tokens.slice(index, tokens.afterName(index))))
                        .ifPresent(tables::add);
                expected = false;
            }
        }
        return tables;
    }

    private static boolean startsList(Tokens tokens, int index) {
        return tokens.get(index).isOneOf(LIST_START)
                && !tokens.get(index - 1).is("distinct")
                && !(tokens.get(index).is("using") && tokens.get(index + 1).is("("));
    }
}
