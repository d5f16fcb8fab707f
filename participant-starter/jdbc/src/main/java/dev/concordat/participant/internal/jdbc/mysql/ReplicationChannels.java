package dev.concordat.participant.internal.jdbc.mysql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Finds out whether a server is set up to replicate from another, which {@code read_only} does not show. Thread-safe. */
final class ReplicationChannels {

    /** The logins that may not list channels. Avoids a failing statement in every cut, which the MariaDB driver would log. */
    private final Set<List<String>> denied = ConcurrentHashMap.newKeySet();

    /** Returns the evidence and the remedy. A channel counts even if it is stopped, because that is how a replica falls behind. */
    Optional<String> find(Connection connection) throws SQLException {
        List<String> login = Rows.first(connection, "select version(), @@hostname, @@port, current_user()");
        if (denied.contains(login) && !hasReplicated(connection)) {
            return Optional.empty();
        }
        try {
            boolean mariaDb = login.get(0).contains("MariaDB");
            return list(connection, mariaDb).isEmpty()
                    ? Optional.empty()
                    : Optional.of("it has a replication channel. If it is the primary, run RESET REPLICA ALL there");
        } catch (SQLException e) {
            if (e.getErrorCode() != MySqlErrors.PRIVILEGE_MISSING) {
                throw e;
            }
            denied.add(login);
            return hasReplicated(connection)
                    ? Optional.of(
                            "it has replicated from another server. If it is the primary now, let the user verify that:"
                                    + " grant it REPLICA MONITOR (MariaDB) or REPLICATION CLIENT (MySQL)")
                    : Optional.empty();
        }
    }

    static List<List<String>> list(Connection connection, boolean mariaDb) throws SQLException {
        return Rows.all(connection, mariaDb ? "show all replicas status" : "show replica status");
    }

    /** Uses only what every user may see. {@code Slave_connections} is no evidence: it counts the replicas of this server. */
    private static boolean hasReplicated(Connection connection) throws SQLException {
        Map<String, String> values = Rows.show(
                connection, "show global variables", List.of("gtid_slave_pos", "gtid_executed", "server_uuid"));
        String ownSet = values.getOrDefault("server_uuid", "") + "[^,]*";
        return !values.getOrDefault("gtid_slave_pos", "").isEmpty()
                || !values.getOrDefault("gtid_executed", "")
                        .replaceFirst(ownSet, "")
                        .isBlank()
                || Rows.show(connection, "show global status", List.of("slaves_running")).values().stream()
                        .anyMatch(count -> !count.equals("0"));
    }
}
