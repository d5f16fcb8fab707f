package dev.concordat.participant.internal.jdbc.postgresql;

import java.sql.SQLException;
import java.util.List;
import org.postgresql.core.NativeQuery;
import org.postgresql.core.Parser;
import org.springframework.util.ClassUtils;

/** Splits SQL into statements in the same way as pgjdbc, if that is present. */
final class PostgresParser {

    private static final boolean PRESENT =
            ClassUtils.isPresent("org.postgresql.core.Parser", PostgresParser.class.getClassLoader());

    private PostgresParser() {}

    static List<String> statements(String sql) {
        return PRESENT ? Driver.statements(sql) : List.of(sql);
    }

    /** A separate class, so that the driver's classes are loaded only if they are present. */
    private static final class Driver {

        private Driver() {}

        static List<String> statements(String sql) {
            try {
                return Parser.parseJdbcSql(sql, true, false, true, false, false).stream()
                        .map((NativeQuery query) -> query.nativeSql)
                        .toList();
            } catch (SQLException unreadable) {
                // The server will report the error when the SQL is executed.
                return List.of(sql);
            }
        }
    }
}
