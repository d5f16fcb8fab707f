package dev.concordat.participant.internal.spring.health;

import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.DatabaseEntry;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.delivery.OrderDelivery;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;

/**
 * Reports the health of the participating databases and of order delivery. The status is down if a database cannot
 * prepare or cannot be checked, or if a setting prevents outcomes from arriving. Branches in doubt appear in the
 * details but do not count as a fault of this instance. With several databases, the details are grouped by DataSource
 * name.
 */
public final class ParticipantHealth {

    /** The result of one check. */
    public record Report(boolean up, Map<String, Object> details) {}

    private final DataSourceRegistry dataSources;
    private final Supplier<@Nullable OrderDelivery> delivery;
    private final Supplier<Map<String, String>> clusters;
    private final Supplier<Map<String, String>> unreachableInstances;

    /** {@code clusters} describes the coordinator clusters by their ids; it is empty for a service that has only one. */
    public ParticipantHealth(
            DataSourceRegistry dataSources,
            Supplier<@Nullable OrderDelivery> delivery,
            Supplier<Map<String, String>> clusters,
            Supplier<Map<String, String>> unreachableInstances) {
        this.unreachableInstances = unreachableInstances;
        this.clusters = clusters;
        this.dataSources = dataSources;
        this.delivery = delivery;
    }

    /** Runs the checks. */
    public Report check() {
        List<DatabaseEntry> entries = dataSources.entries();
        List<String> findings = new ArrayList<>();
        Map<String, Object> report = new LinkedHashMap<>();
        for (DatabaseEntry entry : entries) {
            Map<String, Object> details = details(entry, findings);
            if (entries.size() == 1) {
                report.putAll(details);
            } else {
                report.put(entry.source(), details);
            }
        }
        OrderDelivery running = delivery.get();
        if (running != null && !entries.isEmpty()) {
            describe(running.status(), report, findings);
        }
        Map<String, String> states = clusters.get();
        if (!states.isEmpty()) {
            report.put("clusters", states);
        }
        Map<String, String> unreachable = unreachableInstances.get();
        if (!unreachable.isEmpty()) {
            // No finding, because every instance would be down although most calls succeed.
            report.put("unreachableInstances", unreachable);
        }
        if (!findings.isEmpty()) {
            report.put("findings", findings);
        }
        return new Report(findings.isEmpty(), report);
    }

    private static void describe(OrderDelivery.Status status, Map<String, Object> report, List<String> findings) {
        report.put("delivery", status.mode());
        if (status.problem() != null) {
            report.put("deliveryProblem", status.problem());
            if (status.misconfigured()) {
                findings.add(status.problem());
            }
        }
    }

    private Map<String, Object> details(DatabaseEntry entry, List<String> findings) {
        Map<String, Object> details = new LinkedHashMap<>();
        try {
            DatabaseStatus databaseStatus = dataSources.admission().check(entry);
            databaseStatus.findings().stream().map(Diagnosis::problem).forEach(findings::add);
            if (databaseStatus.slots() != DatabaseStatus.UNLIMITED) {
                details.put("maxPreparedTransactions", databaseStatus.slots());
            }
            details.put("prepared", databaseStatus.prepared().size());
            details.put("oldestInDoubtSeconds", databaseStatus.oldestSeconds());
            // Long waits may have taken all connections of phase two.
            List<String> unfinishable = entry.database().mayHavePreparedBranches()
                            && !entry.database().watch().hasLongWaits()
                    ? entry.database().unfinishable()
                    : List.of();
            if (!unfinishable.isEmpty()) {
                details.put("unfinishable", unfinishable);
            }
            describeReplication(entry, details);
        } catch (RuntimeException e) {
            findings.add("the database of '" + entry.source() + "' could not be checked: " + e);
        }
        if (entry.database().isStandby()) {
            findings.add(
                    "the database of '" + entry.source() + "' is a standby: branches are refused until it is promoted");
        }
        entry.database().problem().ifPresent(problem -> details.put("databaseProblem", problem));
        // No finding, because every instance would be down although work outside global transactions succeeds.
        String refusal = entry.guard().lastRefusal();
        if (refusal != null) {
            details.put("branchRefusal", refusal);
        }
        details.put("admitsBranches", dataSources.admission().admits(entry));
        return details;
    }

    /** Includes the risks that the service allows. */
    private static void describeReplication(DatabaseEntry entry, Map<String, Object> details) {
        try {
            List<String> warnings = entry.checker().replicationRisks().stream()
                    .map(risk -> risk.describe() + " " + risk.remedy())
                    .toList();
            if (!warnings.isEmpty()) {
                details.put("replicationWarnings", warnings);
            }
        } catch (DataAccessException e) {
            details.put("replicationWarnings", List.of("Could not check the replication settings: " + e));
        }
    }
}
