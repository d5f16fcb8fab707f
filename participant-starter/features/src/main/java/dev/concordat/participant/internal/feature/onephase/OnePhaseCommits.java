package dev.concordat.participant.internal.feature.onephase;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.transaction.branch.OnePhaseOutcome;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.participant.spi.OutcomeListener;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Enables one-phase commit for new transactions, and reports its outcomes to callers and listeners. Thread-safe. */
public final class OnePhaseCommits implements TransactionFeature {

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

    @Override
    public boolean appliesTo(GlobalTransactionOptions options, CallPlan plan) {
        return timeouts != null && plan.mayCommitInOnePhase();
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> work, Next next) throws E {
        BranchScope scope = next.scope();
        OnePhaseCommit state = new OnePhaseCommit(Objects.requireNonNull(timeouts));
        scope.extend(state);
        scope.extend(new OnePhaseCompletion(state));
        try {
            return next.proceed(scope, work);
        } finally {
            report(state);
        }
    }

    /** Counts the outcome and notifies callbacks and listeners, if the transaction ended in one phase. */
    private void report(OnePhaseCommit state) {
        state.result().ifPresent(result -> {
            counts.merge(result.outcome(), 1L, Long::sum);
            if (result.outcome() == OnePhaseOutcome.COMMITTED) {
                state.runAfterCommit();
            }
            if (result.outcome() != OnePhaseOutcome.UNKNOWN) {
                listener.onOutcome(result.branch(), result.outcome() == OnePhaseOutcome.COMMITTED);
            }
        });
    }
}
