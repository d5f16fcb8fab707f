package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeHeartbeat;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.AbortPrefix;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends aborts in the background, with a queue per cluster. Thread-safe. */
public final class BackgroundAborts {

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundAborts.class);

    /** How long after the deadline an abort is still resent: a branch counts its timeout from its own prepare. */
    private static final Duration RESEND_MARGIN = Duration.ofMinutes(1);

    private final Clusters clusters;
    private final Map<Cluster, AbortRetries> abortRetries = new ConcurrentHashMap<>();
    private volatile boolean closed;

    BackgroundAborts(Clusters clusters) {
        this.clusters = clusters;
    }

    /** Queues an abort after the given reply, which confirmed no decision. The transaction may be committed. */
    public void add(BranchScope scope, String reason, List<BranchRequest> branches, CommitReply reply) {
        add(scope, reason, branches, false, reply);
    }

    void add(
            BranchScope scope, String reason, List<BranchRequest> branches, boolean commitRuledOut, CommitReply reply) {
        TransactionId id = scope.transaction();
        if (queueAbort(clusters.get(scope.cluster()), scope, reason, branches, commitRuledOut)) {
            LOG.warn(
                    "No coordinator confirmed a decision. Sending an abort in the background, which takes effect unless the"
                            + " transaction is already committed, transaction={}, reply={}",
                    id,
                    reply);
        } else {
            LOG.warn(
                    "No coordinator confirmed a decision, and the retry queue is full or closed. Undecided branches keep"
                            + " their locks until they time out, transaction={}, reply={}",
                    id,
                    reply);
        }
    }

    /** Releases the locks of branches that were prepared under another cluster. Such a branch has made the transaction rollback-only. */
    void addWrongClusterBranches(BranchScope scope) {
        if (scope.branches().rollbackCause().isEmpty()) {
            return;
        }
        scope.clusterCheck()
                .wrongClusterBranches(clusters.defaultCluster().id())
                .forEach((id, branches) -> clusters.find(id)
                        .filter(Cluster::isConfirmed)
                        .ifPresent(cluster -> queueAbort(
                                cluster,
                                scope,
                                new AbortPrefix(AbortCode.WRONG_CLUSTER.wireName())
                                        .format("the transaction belongs to cluster "
                                                + scope.cluster().id()),
                                branches,
                                true)));
    }

    private boolean queueAbort(
            Cluster cluster, BranchScope scope, String reason, List<BranchRequest> branches, boolean commitRuledOut) {
        Runnable endHeartbeats = ScopeHeartbeat.continueUntilConfirmed(scope);
        boolean queued = !closed
                && abortRetries
                        .computeIfAbsent(cluster, key -> new AbortRetries(key.client()))
                        .add(
                                scope.transaction(),
                                scope.recordedOrigin(),
                                reason,
                                branches,
                                commitRuledOut,
                                scope.timeLeft().plus(RESEND_MARGIN),
                                committed -> {
                                    endHeartbeats.run();
                                    scope.completion().recordDecision(committed);
                                });
        if (!queued) {
            endHeartbeats.run();
        }
        return queued;
    }

    void close(Duration budget) {
        closed = true;
        abortRetries.values().forEach(queue -> queue.close(budget));
    }
}
