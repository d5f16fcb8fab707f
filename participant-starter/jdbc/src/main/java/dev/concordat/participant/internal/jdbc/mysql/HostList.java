package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.recovery.Diagnosis;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The rules for a URL with several hosts. The drivers take the first server that accepts a login, whatever its role, so a busy or
 * restarting primary can lead them to a replica that is not read-only.
 */
final class HostList {

    private HostList() {}

    /** Whether the connection has several hosts, and has reached one that replicates from another server. */
    static boolean leadsToReplica(Connection connection) throws SQLException {
        PhysicalConnection physical = PhysicalConnection.find(connection);
        return physical != null
                && physical.hasSeveralHosts()
                && hasChannel(connection).orElse(false);
    }

    /** Returns why the starter cannot keep the branches of this connection's URL on the primary. */
    static Optional<Diagnosis> problem(Connection connection) throws SQLException {
        PhysicalConnection physical = PhysicalConnection.find(connection);
        if (physical == null || !physical.hasSeveralHosts()) {
            return Optional.empty();
        }
        if (physical.deniesHosts()) {
            return Optional.of(new Diagnosis(
                    "the JDBC URL has a failover mode of the MariaDB driver. If the starter closed one lost connection, all"
                            + " connections would avoid the primary for a minute, and could write to another server",
                    "Remove the mode, as in jdbc:mariadb://db1,db2/app, or use one host name that leads to the primary."
                            + " Give replicas for reading a DataSource of their own."));
        }
        return hasChannel(connection).isPresent()
                ? Optional.empty()
                : Optional.of(new Diagnosis(
                        "the JDBC URL has several hosts, and the user may not check which of them is a replica",
                        "Grant the user REPLICA MONITOR (MariaDB) or REPLICATION CLIENT (MySQL) on *.*, or use one host"
                                + " name that leads to the primary."));
    }

    /** Empty if the user may not list the channels. */
    private static Optional<Boolean> hasChannel(Connection connection) throws SQLException {
        boolean mariaDb = connection.getMetaData().getDatabaseProductVersion().contains("MariaDB");
        try {
            return Optional.of(!ReplicationChannels.list(connection, mariaDb).isEmpty());
        } catch (SQLException e) {
            if (e.getErrorCode() != MySqlErrors.PRIVILEGE_MISSING) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
