package dev.concordat.participant.internal.feature;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.SagaContext;

/** Determines whether the exception of a method aborts the transaction that the method has begun, resumed or joined. */
public final class RollbackRules {

    private RollbackRules() {}

    /** A suspension commits nothing, so after {@code suspend()} Spring's rule applies: a checked exception does not abort. */
    public static boolean aborts(BranchScope scope, GlobalTransactionOptions options, Throwable thrown) {
        if (isBeforeBody(scope, options)) {
            return true;
        }
        boolean suspending =
                SagaContext.of(scope).filter(SagaContext::isSuspensionRequested).isPresent();
        return (suspending ? withoutSaga(options) : options).abortsOn(thrown);
    }

    /** Whether a call has resumed a saga, and its body has not started. Its failure then ends only this call, whatever the exception. */
    public static boolean isBeforeBody(BranchScope scope, GlobalTransactionOptions options) {
        return options.resume() != null
                && SagaContext.of(scope).filter(SagaContext::isBeforeBody).isPresent();
    }

    private static GlobalTransactionOptions withoutSaga(GlobalTransactionOptions options) {
        return GlobalTransactionOptions.DEFAULTS.withRollbackRules(options.rollbackFor(), options.noRollbackFor());
    }
}
