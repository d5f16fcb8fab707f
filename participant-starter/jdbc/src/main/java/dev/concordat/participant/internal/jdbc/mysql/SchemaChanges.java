package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql.Violation;
import dev.concordat.participant.internal.jdbc.mysql.SqlReferences.Name;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects a table or view that has taken another's name since a snapshot was opened. The server's catalog has no history, so
 * this uses MariaDB's time of the last change to a table, and where that does not decide, the server's count of DDL statements.
 *
 * @param second the server's time just before the snapshot
 * @param statements the count at that time
 * @param busy whether DDL that is already counted may still have been running
 */
record SchemaChanges(long second, long statements, boolean busy) {

    private static final String RUNNING = "threads_running";
    private static final String UPTIME = "uptime";
    private static final List<String> STATUS =
            List.of("com_alter_table", "com_create_view", "com_rename_table", RUNNING, UPTIME);

    private static final String CHANGE_TIME = "select case when version() like '%MariaDB%'"
            + " and create_options not like '%partitioned%' then unix_timestamp(create_time) end"
            + " from information_schema.tables where table_schema = ? and table_name = ?";

    /** Samples servers, and remembers when each was last idle. Thread-safe. */
    static final class Sampler {

        private final Map<String, SchemaChanges> lastIdle = new ConcurrentHashMap<>();

        /** A second sample often finds a lightly loaded server idle. */
        SchemaChanges since(Connection connection) throws SQLException {
            SchemaChanges first = sample(connection);
            return first.busy() ? sample(connection) : first;
        }

        /** A running statement is no counted DDL if the count has not changed since the server started or was idle. */
        private SchemaChanges sample(Connection connection) throws SQLException {
            List<String> row =
                    Rows.first(connection, "select floor(unix_timestamp(sysdate())), concat(@@hostname, ':', @@port)");
            long second = Long.parseLong(row.get(0));
            Map<String, String> status = Rows.show(connection, "show global status", STATUS);
            long statements = count(status);
            if ("1".equals(status.get(RUNNING))) {
                lastIdle.put(row.get(1), new SchemaChanges(second, statements, false));
                return new SchemaChanges(second, statements, false);
            }
            SchemaChanges idle = lastIdle.get(row.get(1));
            boolean unchanged = idle != null
                    && idle.statements() == statements
                    && second - idle.second() < Long.parseLong(status.getOrDefault(UPTIME, "0"));
            return new SchemaChanges(second, statements, statements != 0 && !unchanged);
        }
    }

    private static long count(Map<String, String> status) {
        return status.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith("com_"))
                .mapToLong(entry -> Long.parseLong(entry.getValue()))
                .sum();
    }

    /** Returns the start of a snapshot's handle. */
    String format() {
        return second + "." + statements + "." + (busy ? 1 : 0);
    }

    static SchemaChanges parse(String handle) {
        String[] parts = handle.split("\\.", -1);
        return new SchemaChanges(Long.parseLong(parts[0]), Long.parseLong(parts[1]), parts[2].equals("1"));
    }

    /** Call this after the query, whose metadata locks keep the tables as it found them. */
    void requireUnchanged(Connection session, Set<Name> tables) throws SQLException {
        Name undecided = null;
        for (Name table : tables) {
            List<String> row = Rows.first(session, CHANGE_TIME, table.schema(), table.name());
            Long changed = row.isEmpty() || row.get(0).isEmpty() ? null : (long) Double.parseDouble(row.get(0));
            if (changed != null && (changed > second || (changed == second && busy))) {
                throw Violation.changed("table " + table.name());
            }
            if (changed == null || changed == second) {
                undecided = table;
            }
        }
        if (undecided != null && count(Rows.show(session, "show global status", STATUS)) != statements) {
            throw Violation.changed("table " + undecided.name() + " or another on its server");
        }
    }
}
