package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.lockwait.DeadlockVictims;
import dev.concordat.participant.internal.support.RecentIds;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.TurnPrefix;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers how the held branches of one database have ended, for repeated orders and late calls. Thread-safe. */
final class EndedBranches {

    private static final Duration RETENTION = Duration.ofHours(1);

    private final DeferredCallbacks callbacks;
    private final RecentIds<VoteOutcome> votes = new RecentIds<>(RETENTION, System::nanoTime);
    private final RecentIds<HeldState.Ended> endReasons = new RecentIds<>(RETENTION, System::nanoTime);
    private final RecentIds<Boolean> abortedCalls = new RecentIds<>(RETENTION, System::nanoTime);
    private final Set<BranchKey> stopped = ConcurrentHashMap.newKeySet();

    /** The units of work whose callbacks wait for the outcome of a branch that has voted. */
    private final RecentIds<List<BranchKey>> deferredWork = new RecentIds<>(RETENTION, System::nanoTime);

    EndedBranches(DeferredCallbacks callbacks) {
        this.callbacks = callbacks;
    }

    /** Makes later calls of the transaction fail, unless the branch was abandoned. In a saga, a later turn may begin another. */
    void recordEnd(BranchKey key, HeldState.Ended end) {
        if (!(end instanceof HeldState.Abandoned)) {
            endReasons.put(turnKey(key.transaction(), key.branch()), end);
        }
        if (end instanceof HeldState.Stopped) {
            stopped.add(key);
        }
    }

    /** Makes later calls of the transaction fail, whether or not it has had a branch here. */
    void recordAbort(TransactionId transaction, String reason) {
        endReasons.put(transaction.toString(), new HeldState.Aborted(reason));
    }

    boolean hasEnded(TransactionId transaction) {
        return endReasons.get(transaction.toString()).isPresent();
    }

    private static String turnKey(TransactionId transaction, BranchId branch) {
        int turn = TurnPrefix.turnOf(branch);
        return turn == 0 ? transaction.toString() : transaction + "/" + turn;
    }

    void requireNotEnded(BranchScope scope) {
        TransactionId transaction = scope.transaction();
        HeldState.Ended end = endReasons
                .get(transaction.toString())
                .or(() -> scope.branches()
                        .ownBranch()
                        .or(() -> SagaContext.of(scope).flatMap(SagaContext::resumptionPrefix))
                        .flatMap(prefix -> endReasons.get(turnKey(transaction, prefix))))
                .orElse(null);
        if (end instanceof HeldState.Stopped) {
            throw BranchRefusedException.overloaded(transaction, end.reason(), null);
        }
        if (end instanceof HeldState.Deadlocked deadlocked) {
            DeadlockVictims.markCurrentScope(transaction, deadlocked.cycle());
        }
        if (end != null) {
            throw new BranchRefusedException(
                    transaction, "its held transaction on this instance has ended: " + end.reason());
        }
    }

    void recordAbortOrder(BranchKey key) {
        abortedCalls.put(key.toString(), true);
    }

    /** Whether an abort order has named the scope's call. */
    boolean isAborted(BranchScope scope) {
        return scope.branches()
                .ownBranch()
                .map(scope::key)
                .flatMap(key -> abortedCalls.get(key.toString()))
                .isPresent();
    }

    /** Whether a shutdown has rolled the branch back. */
    boolean isStopped(BranchKey key) {
        return stopped.contains(key);
    }

    void forgetStopped() {
        stopped.clear();
    }

    void recordVote(BranchKey key, VoteOutcome vote, List<BranchKey> deferred) {
        List<BranchKey> pending =
                deferred.stream().filter(callbacks::hasPending).toList();
        if (!pending.isEmpty()) {
            deferredWork.put(key.toString(), pending);
        }
        votes.put(key.toString(), vote);
    }

    Optional<VoteOutcome> vote(BranchKey key) {
        return votes.get(key.toString());
    }

    void fireCallbacks(BranchKey key, boolean committed) {
        deferredWork.get(key.toString()).ifPresent(deferred -> {
            deferred.forEach(workKey -> callbacks.fire(workKey, committed));
            deferredWork.put(key.toString(), List.of());
        });
    }

    boolean hasPendingCallbacks(BranchKey key) {
        return deferredWork.get(key.toString()).orElse(List.of()).stream().anyMatch(callbacks::hasPending);
    }
}
