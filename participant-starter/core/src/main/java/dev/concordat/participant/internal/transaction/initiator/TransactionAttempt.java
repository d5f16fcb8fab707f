package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.TurnFailure;
import dev.concordat.participant.internal.support.Causes;
import dev.concordat.participant.internal.transaction.branch.Conflict;
import dev.concordat.participant.internal.transaction.branch.ConflictReport;
import dev.concordat.participant.internal.transaction.branch.OnePhaseOutcome;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ConflictExceptions;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.internal.transaction.context.ScopeCompletion;
import dev.concordat.participant.internal.transaction.context.ScopeConflicts;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One call that begins a global transaction. It gives the exception that its caller gets a {@link RetryVerdict}. Not thread-safe. */
final class TransactionAttempt {

    private final GlobalTransactionOptions options;

    /** Null while no work has run in a transaction. */
    private @Nullable BranchScope scope;

    TransactionAttempt(GlobalTransactionOptions options) {
        this.options = options;
    }

    void onBegin(BranchScope begun) {
        scope = begun;
    }

    /** Runs the transaction with all its features, because they may replace its exception. */
    <T extends @Nullable Object, E extends Throwable> T run(ScopeCompletion.Work<T, E> transaction) throws E {
        T result;
        try {
            result = transaction.run();
        } catch (Throwable thrown) {
            onFailure(thrown);
            throw thrown;
        }
        ScopeConflicts.reportToSuspended(new ConflictReport(null, hasCommittedWork(false)), null);
        return result;
    }

    private void onFailure(Throwable thrown) {
        boolean aborted = scope == null || (isAborted(scope, thrown) && !RetryVerdict.hasUnknownOutcome(thrown));
        boolean committed = hasCommittedWork(aborted);
        // An aborted saga cannot be resumed again.
        boolean repeatable =
                aborted && (scope == null || options.resume() == null || options.onFailure() == TurnFailure.SUSPEND);
        Conflict conflict = repeatable ? conflictOf(thrown).orElse(null) : null;
        RetryVerdict.record(
                thrown, repeatable && !committed && (conflict != null || RetryVerdict.isTransientAbort(thrown)));
        ScopeConflicts.reportToSuspended(new ConflictReport(conflict, committed), thrown);
    }

    /** An unknown outcome counts as a commit. */
    private boolean hasCommittedWork(boolean aborted) {
        return scope != null
                && ((!aborted && scope.wasUsed()) || scope.conflicts().hasIndependentCommit());
    }

    private static boolean isAborted(BranchScope scope, Throwable thrown) {
        return isAbortOf(scope, thrown)
                || scope.completion().decision().equals(Optional.of(false))
                || OnePhaseCommit.of(scope)
                        .flatMap(OnePhaseCommit::result)
                        .filter(result -> result.outcome() == OnePhaseOutcome.ABORTED)
                        .isPresent();
    }

    private static boolean isAbortOf(BranchScope scope, Throwable thrown) {
        return Causes.find(thrown, GlobalTransactionAbortedException.class)
                .anyMatch(aborted -> aborted.transaction().equals(scope.transaction()));
    }

    private Optional<Conflict> conflictOf(Throwable thrown) {
        if (scope == null) {
            return ConflictExceptions.find(thrown);
        }
        // If the scope has requested its commit, it had overcome its conflicts.
        return isAbortOf(scope, thrown) && scope.branches().rollbackCause().isEmpty()
                ? scope.conflicts().conflictIn(thrown)
                : scope.conflicts().explain(thrown);
    }
}
