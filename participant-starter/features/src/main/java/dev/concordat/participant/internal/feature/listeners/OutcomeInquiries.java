package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries the coordinators for the outcomes of calls, and records them in their scopes. One thread runs it. */
public final class OutcomeInquiries implements Consumer<List<AwaitedScope>> {

    private static final Logger LOG = LoggerFactory.getLogger(OutcomeInquiries.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration WARN_AFTER = Duration.ofSeconds(10);

    private final Clusters clusters;
    private final Supplier<ParticipantName> participant;
    private boolean warned;

    public OutcomeInquiries(Clusters clusters, Supplier<ParticipantName> participant) {
        this.clusters = clusters;
        this.participant = participant;
    }

    @Override
    public void accept(List<AwaitedScope> scopes) {
        scopes.stream()
                .filter(AwaitedScope::needsInquiry)
                .collect(Collectors.groupingBy(
                        awaited -> clusters.get(awaited.scope().cluster())))
                .forEach((cluster, own) -> {
                    for (int start = 0; start < own.size() && cluster.isConfirmed(); start += Limits.MAX_INQUIRIES) {
                        inquire(cluster, own.subList(start, Math.min(own.size(), start + Limits.MAX_INQUIRIES)));
                    }
                });
    }

    private void inquire(Cluster cluster, List<AwaitedScope> scopes) {
        Map<List<String>, List<AwaitedScope>> byBranch = scopes.stream()
                .collect(Collectors.groupingBy(awaited -> List.of(
                        awaited.scope().transaction().value(), awaited.branch().value())));
        List<Inquiry> inquiries = byBranch.values().stream()
                .map(sharing -> inquiry(sharing.get(0)))
                .toList();
        Optional<OutcomesResponse> response = cluster.client().outcomes(inquiries, TIMEOUT);
        if (response.isEmpty()) {
            warnIfLate(scopes.get(0));
            return;
        }
        warned = false;
        for (BranchOutcome reported : response.get().outcomes()) {
            Outcome outcome = Outcome.fromWire(reported.outcome());
            List<AwaitedScope> sharing =
                    byBranch.getOrDefault(List.of(reported.transaction(), reported.branch()), List.of());
            // A transaction that the cluster has forgotten may have committed.
            if (outcome == Outcome.PENDING || reported.forgottenBy() != null) {
                sharing.forEach(AwaitedScope::recordNoOutcome);
            } else {
                sharing.forEach(awaited -> awaited.scope().completion().recordDecision(outcome == Outcome.COMMIT));
            }
        }
    }

    /** After the deadline, the inquiry aborts a transaction whose initiator has died. */
    private Inquiry inquiry(AwaitedScope awaited) {
        return new Inquiry(
                awaited.scope().transaction().value(),
                awaited.branch().value(),
                awaited.scope().timeLeft().isZero() ? Boolean.TRUE : null,
                participant.get().value());
    }

    private void warnIfLate(AwaitedScope oldest) {
        if (!warned && oldest.age().compareTo(WARN_AFTER) > 0) {
            warned = true;
            LOG.warn(
                    "Listeners and cache evictions are waiting, because no coordinator returns their outcome. Check that"
                            + " the coordinators are reachable, and that this service's token has the role participant,"
                            + " transaction={}",
                    oldest.scope().transaction());
        }
    }
}
