package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.LogReaders;
import dev.concordat.protocol.internal.MySqlReplication;
import dev.concordat.protocol.internal.ReplicationRisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcOperations;

/** Queries the replicas and the other readers of a server's binary log. */
record BinaryLog(JdbcOperations jdbc) {

    /** A cheap query that needs PROCESS. The process list itself only omits the sessions of other users. */
    private static final String NEEDS_PROCESS = "select count(*) from information_schema.innodb_buffer_pool_stats";

    /** If the replicas cannot be listed, every reader counts as one. */
    List<ReplicationRisk> replicationRisks() {
        return replication(!accounts().isEmpty())
                .risks(() -> countRows(MySqlReplication.REGISTERED).orElse(1) > 0);
    }

    /** Counts the replicas last, because a replica registers before it streams. */
    LogReaders readers() {
        List<String> accounts = accounts();
        if (accounts.isEmpty()) {
            return LogReaders.NONE;
        }
        int replicas = replication(true)
                .knownReplicas(() -> countRows(MySqlReplication.REGISTERED).orElse(0));
        return new LogReaders(accounts, replicas);
    }

    /** Whether {@link #readers} includes the sessions of other users. */
    boolean showsReaders() {
        return countRows(NEEDS_PROCESS).isPresent();
    }

    private List<String> accounts() {
        List<String> accounts = new ArrayList<>();
        jdbc.query("show processlist", row -> {
            if (MySqlReplication.isReplicaSession(row.getString("Command"))) {
                accounts.add(row.getString("User"));
            }
        });
        return accounts;
    }

    private MySqlReplication replication(boolean hasReaders) {
        Map<String, String> values = new HashMap<>();
        for (String query : MySqlReplication.QUERIES) {
            jdbc.query(query, row -> {
                values.put(row.getString(1).toLowerCase(Locale.ROOT), row.getString(2));
            });
        }
        return new MySqlReplication(values, hasReaders);
    }

    /** Empty if the user lacks the privilege. */
    private OptionalInt countRows(String query) {
        try {
            return OptionalInt.of(jdbc.queryForList(query).size());
        } catch (DataAccessException e) {
            if (MySqlErrors.of(e) != MySqlErrors.PRIVILEGE_MISSING) {
                throw e;
            }
            return OptionalInt.empty();
        }
    }
}
