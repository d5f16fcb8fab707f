package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.Causes;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import java.util.Optional;

/**
 * Tracks statements that had no working connection to a participating database. They may have opened no branch, so nothing else
 * shows that their work is missing.
 */
public final class ConnectionFailures {

    private ConnectionFailures() {}

    /** Is attached as a suppressed exception, because the application may depend on the type of the pool's own. */
    private static final class MissingStatement extends Exception {

        MissingStatement() {
            super("The statement belongs to a global transaction", null, false, false);
        }
    }

    /** Records the failure of the current thread's statement, unless its work is read-only, independent or optional. */
    public static void record(Exception failure) {
        BranchScope scope = ThreadBinding.currentScope();
        if (scope != null && isRequiredIn(scope)) {
            localTransactionOf(scope).ifPresent(LocalTransactions.LocalTransaction::markConnectionFailed);
            if (!isRecorded(failure)) {
                failure.addSuppressed(new MissingStatement());
            }
        }
    }

    /** Counts a local transaction that Spring does not manage as rolled back, unless {@link #record} would ignore its work. */
    public static void recordRollback(String definition) {
        BranchScope scope = ThreadBinding.currentScope();
        if (scope != null && isRequiredIn(scope)) {
            scope.branches().local().recordRollback(LocalWorkResolver.of(definition));
        }
    }

    private static boolean isRequiredIn(BranchScope scope) {
        return !scope.isReadOnly()
                && !LocalWorkResolver.isTolerated()
                && localTransactionOf(scope).stream()
                        .noneMatch(local ->
                                local.isIndependent() || local.execution().isReadOnly());
    }

    private static Optional<LocalTransactions.LocalTransaction> localTransactionOf(BranchScope scope) {
        return LocalTransactions.innermost().filter(local -> local.beganIn(scope));
    }

    /** Counts the statement as rolled back if its exception has left a handler, because the response may still report success. */
    public static void onHandlerException(Throwable thrown) {
        BranchScope scope = ThreadBinding.currentScope();
        if (scope != null && isRecorded(thrown)) {
            scope.branches().local().recordRollback(new LocalWork("a statement without a connection", false));
        }
    }

    /** Whether {@link #record} has recorded this exception or one of its causes. */
    public static boolean isRecorded(Throwable thrown) {
        return Causes.findSuppressed(thrown, MissingStatement.class).findAny().isPresent();
    }
}
