package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.SagaAbortedException;
import dev.concordat.participant.SagaNotSuspendedException;
import dev.concordat.participant.SagaNotSuspendedException.State;
import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.feature.lock.PlaceholderBranches;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.ResumeRequest;
import dev.concordat.protocol.SagaView;
import dev.concordat.protocol.SuspendRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.Sleep;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Lets one request at a time run in a saga (ADR 84). Otherwise a commit could cancel the steps of a request that has not stored its
 * votes yet. Thread-safe.
 */
final class Suspensions {

    private static final String DIED = "the request that resumed the saga has died or exceeded its timeout";

    /** A callback may arrive before the request that caused it has suspended the saga. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    private static final String NOT_RESUMED = "the saga was not resumed: ";
    private static final long PAUSE_MILLIS = 50;

    private final Clusters clusters;

    Suspensions(Clusters clusters) {
        this.clusters = clusters;
    }

    /** The right to continue a saga, with branch ids below {@code prefix}. */
    record Claim(
            OwningCluster cluster, Instant deadline, BranchId prefix, EarlierBranches earlier, ResumeRequest turn) {}

    /**
     * The branches of a resumed saga's earlier requests.
     *
     * @param listed the ids of those that a commit includes
     * @param held the ids of those that are still held open
     * @param hasLeftOut whether failed calls have left others
     */
    record EarlierBranches(List<String> listed, List<BranchId> held, boolean hasLeftOut) {}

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
        return reasonOf(reply.body())
                .<CommitReply>map(CommitReply.Aborted::new)
                .or(() -> Optional.of(new CommitReply.NothingDecided(
                        reply.abortReason(), "the saga could not be suspended: " + reply.detail())));
    }

    Claim claim(TransactionId id, Duration timeout) {
        long start = System.nanoTime();
        FoundSaga found;
        do {
            found = findActive(id);
            Optional<Claim> claim = isOverdue(found) ? Optional.empty() : tryClaim(id, found, timeout);
            if (claim.isPresent()) {
                return claim.get();
            }
        } while (System.nanoTime() - start < MAX_WAIT.toNanos()
                && Sleep.unlessInterrupted(Duration.ofMillis(PAUSE_MILLIS)));
        if (isOverdue(found)) {
            throw notResumed(
                    id,
                    State.UNAVAILABLE,
                    "its deadline has passed by this machine's clock, but not by the coordinators'. Correct the clock");
        }
        abortIfTimedOut(id, found);
        throw notResumed(id, State.RUNNING, "another request is running in it. Retry later");
    }

    /** Running in such a saga would abort it. Only the coordinators may do that, because this machine's clock can be wrong. */
    private static boolean isOverdue(FoundSaga found) {
        return Instant.parse(found.view().path("deadline").asString("")).isBefore(Instant.now());
    }

    private Optional<Claim> tryClaim(TransactionId id, FoundSaga found, Duration timeout) {
        SagaClient coordinators = new SagaClient(found.cluster());
        SagaClient.Reply latest = coordinators.findTurn(id);
        if (!isAccepted(id, latest) || !latest.body().path("state").asString("").equals(SagaView.SUSPENDED)) {
            return Optional.empty();
        }
        ResumeRequest turn = request(latest.body().path("turn").asInt(0) + 1, timeout);
        SagaClient.Reply reply = coordinators.resume(id, turn);
        if (reply.isUncertain()) {
            // Frees the saga whether the resume has arrived, is late or is lost.
            coordinators.suspend(id, new SuspendRequest(turn.turn(), turn.claim(), null));
        }
        return isAccepted(id, reply) ? Optional.of(claimOf(found.cluster(), reply.body(), turn)) : Optional.empty();
    }

    /** Returns false if another request or a decision came first, and throws after any other failure. */
    private static boolean isAccepted(TransactionId id, SagaClient.Reply reply) {
        if (!reply.isOk() && !reply.isConflict()) {
            throw notResumed(id, State.UNAVAILABLE, reply.detail());
        }
        return reply.isOk();
    }

    private Claim claimOf(Cluster cluster, JsonValue view, ResumeRequest turn) {
        return new Claim(
                clusters.hasMultiple() ? cluster.asOwner(true) : clusters.defaultOwner(),
                Instant.parse(view.path("deadline").asString("")),
                prefixOfTurn(view, turn.turn()),
                earlierBranches(view),
                turn);
    }

    /**
     * Returns the prefix of a turn's branch ids, which sorts after those of all earlier turns. A stored saga may have turns that
     * were claimed with a branch {@code resumed.n}, and whose prefix is {@code rn}.
     */
    private static BranchId prefixOfTurn(JsonValue view, int turn) {
        long claims = view.path("branches")
                .valueStream()
                .filter(branch -> branch.path("branch").asString("").startsWith("resumed."))
                .count();
        return new BranchId((claims == 0 ? "" : "r" + claims + ".") + "t" + turn);
    }

    /** A resume of turn 0 never starts a turn, but like any resume it aborts a saga whose request has exceeded its timeout. */
    private void abortIfTimedOut(TransactionId id, FoundSaga found) {
        SagaClient.Reply reply = new SagaClient(found.cluster()).resume(id, request(0, Duration.ZERO));
        Optional<String> reason = reasonOf(reply.body());
        if (reason.isPresent()) {
            throw new GlobalTransactionAbortedException(id, reason.get(), DIED, null);
        }
    }

    private static ResumeRequest request(int turn, Duration timeout) {
        return new ResumeRequest(
                turn, UUID.randomUUID().toString(), Duration.ofMillis(Math.max(1, timeout.toMillis())));
    }

    private static Optional<String> reasonOf(JsonValue body) {
        return Optional.of(body.path("reason").asString("")).filter(reason -> !reason.isEmpty());
    }

    /** A failed call leaves a step without a vote, or a guard whose branch is not enlisted. */
    private static EarlierBranches earlierBranches(JsonValue view) {
        List<String> listed = new ArrayList<>();
        List<BranchId> held = new ArrayList<>();
        Set<String> others = new HashSet<>();
        for (JsonValue branch : view.path("branches")) {
            String id = branch.path("branch").asString("");
            if (PlaceholderBranches.isGuard(id) || (branch.hasNonNull("kind") && !branch.hasNonNull("vote"))) {
                others.add(id);
            } else if (!Vote.READ_ONLY.wireName().equals(branch.path("vote").asString(""))) {
                listed.add(id);
                if (!branch.hasNonNull("vote")) {
                    held.add(new BranchId(id));
                }
            }
        }
        listed.forEach(id -> others.remove(PlaceholderBranches.idOf(new BranchId(id))));
        return new EarlierBranches(listed, held, !others.isEmpty());
    }

    private FoundSaga findActive(TransactionId id) {
        FoundSaga saga = FoundSaga.search(clusters, id, NOT_RESUMED)
                .orElseThrow(() -> notResumed(id, State.NOT_FOUND, FoundSaga.NOT_FOUND));
        saga.cancelReason().ifPresent(reason -> {
            throw new SagaAbortedException(id, saga.view().path("reason").asString(""), reason);
        });
        if (saga.isDecided()) {
            throw notResumed(id, State.COMMITTED, "it has already committed");
        }
        return saga;
    }

    private static SagaNotSuspendedException notResumed(TransactionId id, State state, String cause) {
        return new SagaNotSuspendedException(id, state, NOT_RESUMED + cause);
    }
}
