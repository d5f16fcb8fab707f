package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.SagaAbortedException;
import dev.concordat.participant.SagaNotSuspendedException;
import dev.concordat.participant.SagaNotSuspendedException.State;
import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.lock.PlaceholderBranches;
import dev.concordat.participant.internal.feature.saga.Suspensions.Claim;
import dev.concordat.participant.internal.feature.saga.Suspensions.EarlierBranches;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ResumeRequest;
import dev.concordat.protocol.SagaView;
import dev.concordat.protocol.SuspendRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.HeartbeatTerms;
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
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets one request at a time run in a saga (ADR 84). Otherwise a commit could cancel the steps of a request that has not stored its
 * votes yet. Thread-safe.
 */
public final class TurnClaims {

    private static final String DIED = "the request that resumed the saga has died or exceeded its timeout";

    /** A callback may arrive before the request that caused it has suspended the saga. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    /** A retry may arrive before the steps of the failed turn are cancelled. */
    private static final Duration MAX_WAIT_FOR_CANCELS = Duration.ofSeconds(5);

    private static final String NOT_RESUMED = "the saga was not resumed: ";
    private static final long PAUSE_MILLIS = 50;

    private final Clusters clusters;
    private final Function<Cluster, @Nullable HeartbeatTerms> heartbeats;

    TurnClaims(Clusters clusters, Function<Cluster, @Nullable HeartbeatTerms> heartbeats) {
        this.clusters = clusters;
        this.heartbeats = heartbeats;
    }

    /** Returns a test of whether the coordinators know a saga as suspended or decided, so that no request runs in it. */
    public static Predicate<TransactionId> idleSagas(Clusters clusters) {
        return id -> clusters.all().stream()
                .map(cluster -> new SagaClient(cluster).findTurn(id))
                .anyMatch(latest -> latest.isProblem("transaction-decided") || isIn(SagaView.SUSPENDED, latest));
    }

    Claim claim(TransactionId id, Duration timeout) {
        long start = System.nanoTime();
        boolean checkedTimeout = false;
        while (true) {
            FoundSaga found = findActive(id);
            SagaClient.Reply latest = new SagaClient(found.cluster()).findTurn(id);
            if (isAccepted(id, latest) && isIn(SagaView.SUSPENDED, latest) && !isOverdue(found)) {
                Optional<Claim> claim = tryClaim(id, found.cluster(), latest.body(), timeout);
                if (claim.isPresent()) {
                    return claim.get();
                }
            }
            boolean cancelling = isIn(SagaView.CANCELLING, latest);
            if (System.nanoTime() - start < (cancelling ? MAX_WAIT_FOR_CANCELS : MAX_WAIT).toNanos()
                    && Sleep.unlessInterrupted(Duration.ofMillis(PAUSE_MILLIS))) {
                continue;
            }
            if (checkedTimeout || cancelling || isOverdue(found)) {
                throw refusal(id, found, cancelling);
            }
            endIfTimedOut(id, found);
            checkedTimeout = true;
        }
    }

    private static SagaNotSuspendedException refusal(TransactionId id, FoundSaga found, boolean cancelling) {
        if (isOverdue(found)) {
            return notResumed(
                    id,
                    State.UNAVAILABLE,
                    "its deadline has passed by this machine's clock, but not by the coordinators'. Correct the clock");
        }
        return notResumed(
                id,
                State.RUNNING,
                cancelling
                        ? "the steps of its failed turn are still being cancelled. Retry later. If that lasts, the"
                                + " coordinator's show command names the cancel that fails"
                        : "another request is running in it. Retry later");
    }

    private static boolean isIn(String state, SagaClient.Reply latest) {
        return latest.isOk() && latest.body().path("state").asString("").equals(state);
    }

    /** Running in such a saga would abort it. Only the coordinators may do that, because this machine's clock can be wrong. */
    private static boolean isOverdue(FoundSaga found) {
        return Instant.parse(found.view().path("deadline").asString("")).isBefore(Instant.now());
    }

    private Optional<Claim> tryClaim(TransactionId id, Cluster cluster, JsonValue latest, Duration timeout) {
        SagaClient coordinators = new SagaClient(cluster);
        HeartbeatTerms heartbeat = heartbeats.apply(cluster);
        ResumeRequest turn = request(latest.path("turn").asInt(0) + 1, timeout);
        SagaClient.Reply reply = coordinators.resume(id, turn, heartbeat);
        if (reply.isUncertain()) {
            // Frees the saga whether the resume has arrived, is late or is lost.
            coordinators.suspend(id, new SuspendRequest(turn.turn(), turn.claim(), null));
        }
        if (!isAccepted(id, reply)) {
            return Optional.empty();
        }
        return Optional.of(new Claim(
                clusters.hasMultiple() ? cluster.asOwner(true) : clusters.defaultOwner(),
                Instant.parse(reply.body().path("deadline").asString("")),
                prefixOfTurn(reply.body(), turn.turn()),
                earlierBranches(reply.body()),
                turn,
                heartbeat));
    }

    /** Returns false if another request or a decision came first, and throws after any other failure. */
    private static boolean isAccepted(TransactionId id, SagaClient.Reply reply) {
        if (!reply.isOk() && !reply.isConflict()) {
            throw notResumed(id, State.UNAVAILABLE, reply.detail());
        }
        return reply.isOk();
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

    /** A resume of turn 0 never starts a turn, but like any resume it ends one that has exceeded its timeout. */
    private void endIfTimedOut(TransactionId id, FoundSaga found) {
        SagaClient.Reply reply = new SagaClient(found.cluster()).resume(id, request(0, Duration.ZERO), null);
        Optional<String> reason = Suspensions.reasonOf(reply.body());
        if (reason.isPresent()) {
            throw new GlobalTransactionAbortedException(id, reason.get(), DIED, null);
        }
    }

    private static ResumeRequest request(int turn, Duration timeout) {
        return new ResumeRequest(
                turn, UUID.randomUUID().toString(), Duration.ofMillis(Math.max(1, timeout.toMillis())));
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
        return new EarlierBranches(listed, held, !others.isEmpty(), (int)
                view.path("branches").valueStream().count());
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
