package dev.concordat.participant.internal.initiator;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.branch.OnePhaseOutcome;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.OnePhaseCommit;
import dev.concordat.participant.spi.OutcomeListener;
import dev.concordat.protocol.TransactionId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Enables one-phase commit for new transactions, and reports its outcomes to callers and listeners. Thread-safe. */
public final class OnePhaseCommits {

    private final OnePhaseCommit.@Nullable Timeouts timeouts;
    private final OutcomeListener listener;
    private final Map<OnePhaseOutcome, Long> counts = new ConcurrentHashMap<>();

    /** {@code timeouts} is null if one-phase commit is disabled. */
    public OnePhaseCommits(OnePhaseCommit.@Nullable Timeouts timeouts, OutcomeListener listener) {
        this.timeouts = timeouts;
        this.listener = listener;
    }

    /** Returns an instance with which every transaction takes two phases. */
    public static OnePhaseCommits disabled() {
        return new OnePhaseCommits(null, (branch, committed) -> {});
    }

    /** Returns how many one-phase commits have ended with this outcome. */
    public long count(OnePhaseOutcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    /** An idempotency key is stored after the method has returned, and a snapshot has nothing to commit. */
    void onBegin(BranchScope scope, GlobalTransactionOptions options) {
        if (timeouts != null
                && options.idempotencyKey() == null
                && options.snapshot().isEmpty()) {
            scope.allowOnePhase(new OnePhaseCommit(timeouts));
        }
    }

    /** Counts the outcome and notifies callbacks and listeners, if the transaction ended in one phase. */
    void onEnd(BranchScope scope) {
        resultOf(scope).ifPresent(result -> {
            counts.merge(result.outcome(), 1L, Long::sum);
            if (result.outcome() == OnePhaseOutcome.COMMITTED) {
                scope.onePhase().orElseThrow().runAfterCommit();
            }
            if (result.outcome() != OnePhaseOutcome.UNKNOWN) {
                listener.onOutcome(result.branch(), result.outcome() == OnePhaseOutcome.COMMITTED);
            }
        });
    }

    static Optional<OnePhaseCommit.Result> resultOf(BranchScope scope) {
        return scope.onePhase().flatMap(OnePhaseCommit::result);
    }

    /** Throws the exception for the caller, unless the transaction has committed. */
    static void requireCommitted(OnePhaseCommit.Result result) {
        TransactionId id = result.branch().transaction();
        switch (result.outcome()) {
            case COMMITTED -> {}
            case ABORTED ->
                throw result.failure() instanceof GlobalTransactionAbortedException aborted
                        ? aborted
                        : new GlobalTransactionAbortedException(
                                id,
                                "vote-refused",
                                "its one-phase commit failed: " + result.failure(),
                                result.failure());
            case UNKNOWN ->
                throw new UnknownOnePhaseOutcomeException(
                        id, "the outcome of its one-phase commit is not known", result.failure());
        }
    }

    /** Replaces the method's exception if it would misrepresent the outcome. One from a rejected commit is kept. */
    static void replaceFailure(OnePhaseCommit.Result result, Throwable thrown) {
        if (result.outcome() != OnePhaseOutcome.ABORTED) {
            throw new UnknownOnePhaseOutcomeException(
                    result.branch().transaction(), "the method failed after its one-phase commit was sent", thrown);
        }
        if (result.failure() instanceof GlobalTransactionAbortedException aborted) {
            throw aborted;
        }
    }
}
