package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Distinguishes one branch's temporary tables from writes to non-transactional tables. MariaDB gives the same warning for
 * both, so the branch is accepted only if the catalog shows that its statements cannot reach such a table. Not thread-safe.
 */
final class TemporaryTables {

    private static final int MAX_RECORDED_CHARS = 1_000_000;
    private static final String NOT_SYSTEM = " not in ('mysql', 'sys', 'information_schema', 'performance_schema')";
    private static final String DDL_COUNTS =
            "show session status where variable_name in ('Com_create_temporary_table', 'Com_drop_temporary_table')";
    private static final String NON_TRANSACTIONAL =
            "select table_name from information_schema.tables where table_schema" + NOT_SYSTEM + " and "
                    + TableEngines.NON_TRANSACTIONAL;

    /** The names through which a statement can write a table that it does not mention. */
    private static final String INDIRECT = "select table_name from information_schema.views where table_schema"
            + NOT_SYSTEM
            + " union select routine_name from information_schema.routines where routine_schema" + NOT_SYSTEM
            + " union select event_object_table from information_schema.triggers where trigger_schema" + NOT_SYSTEM
            + " union select 'EXECUTE'";

    /** Some versions list triggers only for users with this privilege. */
    private static final String TRIGGER_PRIVILEGE = """
            select grantee from (
                select grantee, privilege_type from information_schema.user_privileges
                union all
                select grantee, privilege_type from information_schema.schema_privileges where database() like table_schema
            ) granted where privilege_type = 'TRIGGER' and replace(grantee, '''', '') = current_user()""";

    private final MySqlDatabase database;
    private final Set<String> statements = new HashSet<>();
    private long recordedChars;
    private boolean complete = true;

    TemporaryTables(MySqlDatabase database) {
        this.database = database;
    }

    /** Records a statement of the branch. */
    void record(String sql) {
        if (complete && statements.add(sql)) {
            recordedChars += sql.length();
            complete = recordedChars <= MAX_RECORDED_CHARS;
        }
    }

    /** Records that the branch may run statements whose text is unknown. */
    void recordUnknown() {
        complete = false;
    }

    /** Whether the session has created or dropped a temporary table since the last call, also in a stored program. */
    boolean wereUsed(Connection connection, Sessions.Session session) throws SQLException {
        long count = 0;
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(DDL_COUNTS)) {
            while (row.next()) {
                count += row.getLong(2);
            }
        }
        long before = session.temporaryTableDdl;
        session.temporaryTableDdl = count;
        return count != before;
    }

    /** Refuses the branch if it may also have written a non-transactional table. */
    void requireNoOtherCause(BranchKey key) {
        List<String> tables = query(NON_TRANSACTIONAL);
        if (!tables.isEmpty()) {
            routeTo(tables).ifPresent(route -> {
                throw MySqlRefusals.maybeNonTransactional(key, tables, route);
            });
        }
    }

    private Optional<String> routeTo(List<String> tables) {
        if (!complete) {
            return Optional.of("statements that the starter could not record");
        }
        if (query(TRIGGER_PRIVILEGE).isEmpty()) {
            return Optional.of("a trigger, which this user needs the TRIGGER privilege to see");
        }
        return Stream.concat(tables.stream(), query(INDIRECT).stream())
                .filter(this::isMentioned)
                .findFirst()
                .map(name -> "its use of " + name);
    }

    private boolean isMentioned(String name) {
        Pattern word = Pattern.compile("(?iu)(?<!\\w)" + Pattern.quote(name) + "(?!\\w)");
        return statements.stream().anyMatch(word.asPredicate());
    }

    private List<String> query(String sql) {
        return database.jdbc().query(sql, (row, number) -> row.getString(1));
    }
}
