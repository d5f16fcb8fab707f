package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.TransactionId;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The input that the audit rules evaluate.
 *
 * @param cluster the audited cluster
 * @param at when the coordinators had been queried, by the audit's clock; used only for ages
 * @param databases the data read from the databases before the coordinators were queried
 * @param statuses the coordinators' status of every transaction that was seen
 * @param participantDatabases the databases of each participant
 * @param listTruncated whether the coordinators have more transactions in the period than were listed
 * @param purge which fence rows may have been purged
 */
public record Evidence(
        String cluster,
        Instant at,
        List<DatabaseReading> databases,
        SortedMap<TransactionId, ReportedStatus> statuses,
        ParticipantDatabases participantDatabases,
        boolean listTruncated,
        PurgeHorizon purge) {

    public Evidence {
        databases = List.copyOf(databases);
        statuses = new TreeMap<>(statuses);
    }
}
