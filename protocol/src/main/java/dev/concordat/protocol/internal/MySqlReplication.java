package dev.concordat.protocol.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Finds the replication settings with which a failover can lose a prepared or committed branch.
 *
 * @param values system and status variables, by their names in lower case
 * @param listsReplicas whether the server shows this user a reader of the binary log
 */
public record MySqlReplication(Map<String, String> values, boolean listsReplicas) {

    private static final String NAMES =
            " where variable_name like 'rpl_semi_sync%' or variable_name in ('binlog_format', 'slaves_connected')";

    /** The queries whose rows are the names and values. */
    public static final List<String> QUERIES = List.of("show variables" + NAMES, "show global status" + NAMES);

    /** Lists MySQL's readers that have registered as replicas, which backups do not. Needs REPLICATION SLAVE. */
    public static final String REGISTERED = "show replicas";

    /** MariaDB's count of the readers that have registered as replicas. Needs no privilege. */
    private static final String CONNECTED = "slaves_connected";

    /** Long enough for an operator to react before the primary continues without its replica. */
    private static final Duration MIN_TIMEOUT = Duration.ofHours(1);

    /** Whether a value in the column {@code Command} of {@code SHOW PROCESSLIST} means a reader of the binary log. Needs the PROCESS privilege. */
    public static boolean isReplicaSession(String command) {
        return command.startsWith("Binlog Dump");
    }

    /**
     * Returns the risks.
     *
     * @param mayBeRegistered false if {@link #REGISTERED} returns no row; called only if the result depends on it
     */
    public List<ReplicationRisk> risks(BooleanSupplier mayBeRegistered) {
        // MariaDB and MySQL's older plugin use the older names.
        boolean legacyNames = values.containsKey("rpl_semi_sync_master_enabled");
        String prefix = legacyNames ? "rpl_semi_sync_master_" : "rpl_semi_sync_source_";
        if (hasValue(prefix + "enabled", "ON")) {
            return semisynchronousRisks(prefix, prefix + (legacyNames ? "wait_no_slave" : "wait_no_replica"));
        }
        boolean hasReplicas = number(prefix + "clients") > 0
                || (values.containsKey(CONNECTED)
                        ? number(CONNECTED) > 0
                        : listsReplicas && mayBeRegistered.getAsBoolean());
        return hasReplicas
                ? List.of(
                        new ReplicationRisk(
                                "the server has replicas, but " + prefix
                                        + "enabled is not ON, so they are asynchronous",
                                "Enable semisynchronous replication on the primary and on every replica that may be promoted. On MySQL, a user without REPLICATION SLAVE cannot tell a backup or change data capture from a replica."))
                : List.of();
    }

    /**
     * Returns how many readers of the binary log the server counts as replicas.
     *
     * @param registered the number of rows of {@link #REGISTERED}; called only on MySQL
     */
    public int knownReplicas(IntSupplier registered) {
        double semisynchronous = number("rpl_semi_sync_master_clients") + number("rpl_semi_sync_source_clients");
        return (int)
                Math.max(semisynchronous, values.containsKey(CONNECTED) ? number(CONNECTED) : registered.getAsInt());
    }

    private List<ReplicationRisk> semisynchronousRisks(String prefix, String waitWithoutReplica) {
        List<ReplicationRisk> risks = new ArrayList<>();
        if (hasValue(prefix + "wait_point", "AFTER_COMMIT")) {
            risks.add(new ReplicationRisk(
                    prefix + "wait_point is AFTER_COMMIT, so a branch is visible before a replica has it",
                    "Set " + prefix + "wait_point=AFTER_SYNC."));
        }
        if (number(prefix + "timeout") < MIN_TIMEOUT.toMillis()) {
            risks.add(new ReplicationRisk(
                    prefix + "timeout is " + values.get(prefix + "timeout")
                            + " ms, after which replication becomes asynchronous",
                    "Set " + prefix + "timeout=4294967295."));
        }
        if (hasValue(waitWithoutReplica, "OFF")) {
            risks.add(new ReplicationRisk(
                    waitWithoutReplica + " is OFF, so replication becomes asynchronous when the replicas disconnect",
                    "Set " + waitWithoutReplica + "=ON."));
        }
        if (hasValue(prefix + "status", "OFF")) {
            risks.add(new ReplicationRisk(
                    "semisynchronous replication has fallen back to asynchronous",
                    "Connect a semisynchronous replica and let it catch up."));
        }
        if (hasValue("binlog_format", "STATEMENT")) {
            risks.add(new ReplicationRisk(
                    "binlog_format is STATEMENT, with which prepared branches can block a replica",
                    "Set binlog_format=ROW.",
                    false));
        }
        return risks;
    }

    private boolean hasValue(String name, String value) {
        return value.equals(values.get(name));
    }

    /** MariaDB's timeout can exceed a {@code long}. */
    private double number(String name) {
        return Double.parseDouble(values.getOrDefault(name, "0"));
    }
}
