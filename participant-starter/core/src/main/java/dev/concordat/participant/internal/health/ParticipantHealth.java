package dev.concordat.participant.internal.health;

import dev.concordat.participant.internal.delivery.Delivery;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.Member;
import dev.concordat.participant.internal.jdbc.dialect.Vitals;
import dev.concordat.participant.internal.recovery.Diagnosis;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the health of the participating databases and of order delivery. The status is down if a database cannot
 * prepare or cannot be checked, or if a setting prevents outcomes from arriving. Branches in doubt appear in the
 * details but do not count as a fault of this instance. With several databases, the details are grouped by DataSource
 * name.
 */
public final class ParticipantHealth {

    /** The result of one check. */
    public record Report(boolean up, Map<String, Object> details) {}

    private final DataSourceRegistry arrivals;
    private final Supplier<@Nullable Delivery> delivery;
    private final Supplier<Map<String, String>> clusters;

    /** {@code clusters} describes the coordinator clusters by their ids; it is empty for a service that has only one. */
    public ParticipantHealth(
            DataSourceRegistry arrivals,
            Supplier<@Nullable Delivery> delivery,
            Supplier<Map<String, String>> clusters) {
        this.clusters = clusters;
        this.arrivals = arrivals;
        this.delivery = delivery;
    }

    /** Runs the checks. */
    public Report check() {
        List<Member> members = arrivals.members();
        List<String> findings = new ArrayList<>();
        Map<String, Object> report = new LinkedHashMap<>();
        for (Member member : members) {
            Map<String, Object> details = details(member, findings);
            if (members.size() == 1) {
                report.putAll(details);
            } else {
                report.put(member.source(), details);
            }
        }
        Delivery running = delivery.get();
        if (running != null && !members.isEmpty()) {
            describe(running.status(), report, findings);
        }
        Map<String, String> states = clusters.get();
        if (!states.isEmpty()) {
            report.put("clusters", states);
        }
        if (!findings.isEmpty()) {
            report.put("findings", findings);
        }
        return new Report(findings.isEmpty(), report);
    }

    private static void describe(Delivery.Status status, Map<String, Object> report, List<String> findings) {
        report.put("delivery", status.mode());
        if (status.problem() != null) {
            report.put("deliveryProblem", status.problem());
            if (status.misconfigured()) {
                findings.add(status.problem());
            }
        }
    }

    private Map<String, Object> details(Member member, List<String> findings) {
        Map<String, Object> details = new LinkedHashMap<>();
        try {
            Vitals vitals = arrivals.admission().examined(member);
            vitals.findings().stream().map(Diagnosis::problem).forEach(findings::add);
            if (vitals.slots() != Vitals.UNLIMITED) {
                details.put("maxPreparedTransactions", vitals.slots());
            }
            details.put("prepared", vitals.prepared().size());
            details.put("oldestInDoubtSeconds", vitals.oldestSeconds());
            List<String> unfinishable =
                    member.database().mayWait() ? member.database().unfinishable() : List.of();
            if (!unfinishable.isEmpty()) {
                details.put("unfinishable", unfinishable);
            }
        } catch (RuntimeException e) {
            findings.add("the database of '" + member.source() + "' could not be checked: " + e);
        }
        if (member.database().isStandby()) {
            findings.add("the database of '" + member.source()
                    + "' is a standby: branches are refused until it is promoted");
        }
        details.put("admitsBranches", arrivals.admission().admits(member));
        return details;
    }
}
