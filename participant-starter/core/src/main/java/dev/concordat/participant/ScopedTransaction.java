package dev.concordat.participant;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import org.springframework.transaction.IllegalTransactionStateException;

/** Exposes a {@link BranchScope} through the public {@link GlobalTransaction} interface. */
record ScopedTransaction(BranchScope scope) implements GlobalTransaction {

    @Override
    public TransactionId id() {
        // The application may send the id to a process that enlists, aborts or queries the transaction.
        scope.branches().requireTwoPhaseCommit();
        return scope.transaction();
    }

    @Override
    public Duration timeLeft() {
        return scope.timeLeft();
    }

    @Override
    public boolean isRollbackOnly() {
        return scope.branches().rollbackCause().isPresent();
    }

    @Override
    public void setRollbackOnly(String reason) {
        if (scope.isReadOnly()) {
            // The response to a call that is not enlisted has no vote that could carry the rollback-only flag.
            scope.branches().setGlobalRollbackOnly(new AbortCause(AbortCode.REQUESTED, reason));
        } else {
            scope.branches().setRollbackOnly(AbortCode.REQUESTED, reason);
        }
    }

    @Override
    public TransactionId suspend() {
        SagaContext saga = SagaContext.of(scope).orElse(null);
        if (saga == null) {
            return GlobalTransaction.super.suspend();
        }
        saga.joinedTimeouts().longestUnmet().ifPresent(this::rejectSuspension);
        saga.requestSuspension();
        return id();
    }

    /** Also aborts, because a method that catches the exception would otherwise commit a saga that was meant to wait. */
    private void rejectSuspension(Duration timeout) {
        String message = "A method with the timeout " + timeout
                + " cannot suspend the saga that it has joined, which expires in " + timeLeft()
                + ". Raise the timeout where the saga begins, lower this method's, or use REQUIRES_NEW";
        setRollbackOnly(message);
        throw new IllegalTransactionStateException(message);
    }

    @Override
    public String toString() {
        return id().value();
    }
}
