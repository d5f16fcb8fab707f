package dev.concordat.participant.internal.feature.onephase;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.OnePhaseOutcome;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.participant.internal.transaction.initiator.Completion;
import dev.concordat.protocol.TransactionId;

/** Reports the outcome of a one-phase commit to the caller, if the transaction has attempted one. */
final class OnePhaseCompletion implements Completion {

    private final OnePhaseCommit state;

    OnePhaseCompletion(OnePhaseCommit state) {
        this.state = state;
    }

    @Override
    public boolean finishLocally() {
        state.result().ifPresent(OnePhaseCompletion::requireCommitted);
        return state.result().isPresent();
    }

    @Override
    public OnFailure onFailure(Throwable thrown) {
        if (state.result().isEmpty()) {
            return OnFailure.BY_ROLLBACK_RULES;
        }
        PersistenceContexts.clear();
        replaceFailure(state.result().orElseThrow(), thrown);
        return OnFailure.ALREADY_ENDED;
    }

    /** Throws the exception for the caller, unless the transaction has committed. */
    private static void requireCommitted(OnePhaseCommit.Result result) {
        TransactionId id = result.branch().transaction();
        switch (result.outcome()) {
            case COMMITTED -> {}
            case ABORTED ->
                throw result.failure() instanceof GlobalTransactionAbortedException aborted
                        ? aborted
                        : new GlobalTransactionAbortedException(
                                id,
                                AbortCode.VOTE_REFUSED.wireName(),
                                "its one-phase commit failed: " + SqlStates.describe(result.failure()),
                                result.failure());
            case UNKNOWN ->
                throw new UnknownOnePhaseOutcomeException(
                        id, "the outcome of its one-phase commit is not known", result.failure());
        }
    }

    /** Replaces the method's exception if it would misrepresent the outcome. One from a rejected commit is kept. */
    private static void replaceFailure(OnePhaseCommit.Result result, Throwable thrown) {
        if (result.outcome() != OnePhaseOutcome.ABORTED) {
            throw new UnknownOnePhaseOutcomeException(
                    result.branch().transaction(), "the method failed after its one-phase commit was sent", thrown);
        }
        if (result.failure() instanceof GlobalTransactionAbortedException aborted) {
            throw aborted;
        }
    }
}
