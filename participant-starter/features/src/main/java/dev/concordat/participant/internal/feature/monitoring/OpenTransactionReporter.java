package dev.concordat.participant.internal.feature.monitoring;

import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.internal.DisplayNames;
import dev.concordat.protocol.internal.OpenReport;
import dev.concordat.protocol.internal.Origin;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports slow transactions to the coordinators, which otherwise learn of one only at its commit. A report also names the other
 * holders that this instance knows, because a frozen one cannot report. One thread runs it.
 */
public final class OpenTransactionReporter {

    static final Duration MIN_AGE = Duration.ofSeconds(3);

    private final Identity identity;
    private final Clusters clusters;
    private final Supplier<Stream<BranchScope>> scopes;

    /** The clusters whose last report was not empty. */
    private final Set<String> reported = new HashSet<>();

    /** {@code scopes} supplies those that this instance has begun or holds a connection for. */
    public OpenTransactionReporter(Identity identity, Clusters clusters, Supplier<Stream<BranchScope>> scopes) {
        this.identity = identity;
        this.clusters = clusters;
        this.scopes = scopes;
    }

    void run() {
        List<BranchScope> slow = scopes.get()
                .filter(scope ->
                        scope.age().compareTo(MIN_AGE) >= 0 && !scope.timeLeft().isZero())
                .sorted(Comparator.comparing(BranchScope::transaction))
                .toList();
        // An operator may abort it from now on, which a commit without the coordinators would contradict.
        slow.forEach(scope -> scope.branches().requireTwoPhaseCommit());
        for (Cluster cluster : clusters.all()) {
            List<OpenReport.OpenTransaction> open = slow.stream()
                    .filter(scope -> clusters.get(scope.cluster()).id().equals(cluster.id()))
                    .map(OpenTransactionReporter::describe)
                    .distinct()
                    .limit(OpenReport.MAX_TRANSACTIONS)
                    .toList();
            boolean wasReported = open.isEmpty() ? reported.remove(cluster.id()) : !reported.add(cluster.id());
            if (wasReported || !open.isEmpty()) {
                cluster.client()
                        .participants()
                        .report(new OpenReport(identity.participant().value(), identity.incarnation(), open));
            }
        }
    }

    private static OpenReport.OpenTransaction describe(BranchScope scope) {
        Origin origin = scope.recordedOrigin();
        return new OpenReport.OpenTransaction(
                scope.transaction().value(),
                origin == null ? null : origin.initiator(),
                origin == null ? null : origin.name(),
                scope.holders().instances().stream()
                        .limit(OpenReport.MAX_HOLDERS)
                        .map(DisplayNames::of)
                        .toList(),
                origin == null ? null : origin.label());
    }
}
