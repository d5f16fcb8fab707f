package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.CancelTurnRequest;
import dev.concordat.protocol.ResumeRequest;
import dev.concordat.protocol.SuspendRequest;
import dev.concordat.protocol.internal.HeartbeatTerms;
import dev.concordat.protocol.internal.TurnPrefix;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the turns of sagas without deciding them. Thread-safe. */
final class Suspensions {

    private static final Logger LOG = LoggerFactory.getLogger(Suspensions.class);

    private final Clusters clusters;

    Suspensions(Clusters clusters) {
        this.clusters = clusters;
    }

    /**
     * The right to continue a saga, with branch ids below {@code prefix}.
     *
     * @param heartbeat the terms that the turn has declared, or null
     */
    record Claim(
            OwningCluster cluster,
            Instant deadline,
            BranchId prefix,
            EarlierBranches earlier,
            ResumeRequest turn,
            @Nullable HeartbeatTerms heartbeat) {}

    /**
     * The branches of a resumed saga's earlier requests.
     *
     * @param listed the ids of those that a commit includes
     * @param held the ids of those that are still held open
     * @param hasLeftOut whether failed calls have left others
     * @param count the number of all branches
     */
    record EarlierBranches(List<String> listed, List<BranchId> held, boolean hasLeftOut, int count) {}

    /** Ends the turn. {@code claim} is null in the request that began the saga. */
    Optional<CommitReply> suspend(BranchScope scope, @Nullable Claim claim, List<BranchRequest> branches) {
        Cluster cluster = clusters.get(scope.cluster());
        SagaClient.Reply reply = new SagaClient(cluster)
                .suspend(
                        scope.transaction(),
                        claim == null
                                ? new SuspendRequest(0, null, branches)
                                : new SuspendRequest(
                                        claim.turn().turn(), claim.turn().claim(), branches));
        if (reply.isOk()) {
            return Optional.empty();
        }
        if (reply.isUncertain()) {
            return Optional.of(new CommitReply.Unknown("the saga's suspension was not confirmed: " + reply.detail()));
        }
        if (reply.isProblem(TurnPrefix.CANCELLED)) {
            return Optional.of(new CommitReply.Aborted(TurnPrefix.CANCELLED, reply.detail()));
        }
        return reasonOf(reply.body())
                .<CommitReply>map(CommitReply.Aborted::new)
                .or(() -> Optional.of(new CommitReply.NothingDecided(
                        reply.abortReason(), "the saga could not be suspended: " + reply.detail())));
    }

    /** Cancels the turn. Unless the reply is that the saga has committed, the turn's work never commits. */
    CommitReply cancel(BranchScope scope, Claim claim, String reason, List<BranchRequest> branches) {
        ResumeRequest turn = claim.turn();
        SagaClient.Reply reply = new SagaClient(clusters.get(scope.cluster()))
                .cancelTurn(scope.transaction(), new CancelTurnRequest(turn.turn(), turn.claim(), reason, branches));
        if (reply.isCommitted()) {
            return new CommitReply.Committed(false);
        }
        if (!reply.isOk() && !reply.isConflict()) {
            LOG.warn(
                    "No coordinator confirmed the cancellation of a saga's failed turn. It is cancelled once they miss its"
                            + " heartbeats, transaction={}, turn={}, reply={}",
                    scope.transaction(),
                    turn.turn(),
                    reply.detail());
        }
        return new CommitReply.Aborted(TurnPrefix.CANCELLED);
    }

    static Optional<String> reasonOf(JsonValue body) {
        return Optional.of(body.path("reason").asString("")).filter(reason -> !reason.isEmpty());
    }
}
