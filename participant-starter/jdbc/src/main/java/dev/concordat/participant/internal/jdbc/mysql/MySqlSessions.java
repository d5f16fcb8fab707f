package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.ServerSessions;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The sessions of a MySQL or MariaDB server. XA PREPARE counts as a commit. If it were ended, MySQL's session would keep waiting for its replica, and
 * MariaDB's would complete without it.
 */
final class MySqlSessions implements ServerSessions {

    /** Only the first commit of a group shows that it waits for a replica, so the statement's text decides. */
    private static final Pattern COMMITTING =
            Pattern.compile("(?i)\\bxa (prepare|commit) |^commit\\b|\\binsert into \\S+" + FenceTable.NAME);

    @Override
    public void limitLockWaits(Connection connection, int seconds) throws SQLException {
        MySqlDatabase.execute(
                connection, "set session lock_wait_timeout = " + seconds + ", innodb_lock_wait_timeout = " + seconds);
    }

    /** Without the {@code PROCESS} privilege, only the sessions of the own user are listed. */
    @Override
    public Listing list(Connection connection) throws SQLException {
        Map<Long, Activity> sessions = Sql.query(connection, "show processlist", row -> {
            Map<Long, Activity> found = new HashMap<>();
            while (row.next()) {
                found.put(row.getLong("Id"), activity(row));
            }
            return found;
        });
        String uptime =
                Rows.show(connection, "show global status", List.of("uptime")).get("uptime");
        return new Listing(
                sessions,
                Duration.ofSeconds(uptime == null ? Integer.MAX_VALUE : Long.parseLong(uptime)),
                false,
                isRenumbered(connection));
    }

    static boolean isRenumbered(Connection connection) throws SQLException {
        PhysicalConnection physical = PhysicalConnection.find(connection);
        // A proxy may respond to a plain SELECT CONNECTION_ID() itself. MariaDB 11.4 returns 0 after a prepared branch.
        long id = Sql.query(connection, "select 0 + connection_id()", row -> row.next() ? row.getLong(1) : 0);
        return physical != null && id != 0 && (int) id != (int) physical.id();
    }

    private static Activity activity(ResultSet row) throws SQLException {
        if ("Sleep".equals(row.getString("Command"))) {
            return row.getLong("Time") < Wait.SILENCE.toSeconds() ? Activity.EXECUTING : Activity.GONE;
        }
        String sql = String.valueOf(row.getString("Info"));
        if (COMMITTING.matcher(sql).find()) {
            return Activity.COMMITTING;
        }
        return sql.contains("xa rollback ") ? Activity.ROLLING_BACK : Activity.EXECUTING;
    }

    @Override
    public void end(Connection connection, long session) throws SQLException {
        MySqlDatabase.execute(connection, "kill " + session);
    }
}
