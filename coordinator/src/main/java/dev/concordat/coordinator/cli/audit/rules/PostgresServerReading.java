package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.internal.ReplicationRisk;
import java.time.Instant;
import java.util.List;

/**
 * The settings and state of a PostgreSQL server.
 *
 * @param address its address and port inside its machine or container, which other servers may share
 * @param started its start time, which distinguishes servers with the same address
 * @param fsync the value of {@code fsync}
 * @param fullPageWrites the value of {@code full_page_writes}
 * @param synchronousCommit the value of {@code synchronous_commit} for the audit's role
 * @param slots the value of {@code max_prepared_transactions}
 * @param used the slots in use by any application
 * @param oldestXidAge age of the oldest prepared transaction, in transactions; 0 if there is none
 * @param freezeMaxAge the age, in transactions, at which the server forces a vacuum
 */
public record PostgresServerReading(
        String address,
        Instant started,
        boolean fsync,
        boolean fullPageWrites,
        String synchronousCommit,
        int slots,
        int used,
        long oldestXidAge,
        long freezeMaxAge,
        List<ReplicationRisk> replicationRisks)
        implements ServerReading {

    @Override
    public String server() {
        return address + " since " + started;
    }
}
