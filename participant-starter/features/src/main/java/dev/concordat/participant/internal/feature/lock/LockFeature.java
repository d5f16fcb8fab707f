package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeLocks;
import dev.concordat.participant.internal.transaction.context.TransactionLocks;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.participant.internal.transaction.initiator.BackgroundAborts;
import dev.concordat.participant.internal.transaction.initiator.Completion;
import dev.concordat.participant.internal.transaction.initiator.CompletionPlan;
import dev.concordat.protocol.TransactionHeader;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Acquires the locks that a call names before its work, and lets any transaction acquire more. */
public final class LockFeature implements TransactionFeature {

    private final TransactionLocks provider;
    private final StaleEntityWarning staleEntities = new StaleEntityWarning();

    public LockFeature(TransactionLocks provider) {
        this.provider = provider;
    }

    @Override
    public boolean appliesTo(GlobalTransactionOptions options, CallPlan plan) {
        return true;
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> work, Next next) throws E {
        BranchScope scope = next.scope();
        scope.extend(new ScopeLocks(scope, provider, false));
        scope.extend(new HolderCompletion(scope));
        try {
            return next.proceed(scope, join(options, scope, work));
        } catch (Throwable thrown) {
            Deadlocks.throwIfVictim(scope, thrown);
            throw thrown;
        }
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> GlobalTransactionCallback<T, E> join(
            GlobalTransactionOptions options, BranchScope scope, GlobalTransactionCallback<T, E> work) {
        if (options.locks().isEmpty()) {
            return work;
        }
        return transaction -> {
            staleEntities.beforeLock(scope, options.name());
            Guards.WRITES.lock(scope, options.locks(), options.lockWait());
            return work.execute(transaction);
        };
    }

    @Override
    public void receive(TransactionHeader header, BranchScope scope) {
        scope.extend(new ScopeLocks(scope, provider, header.locked()));
    }

    /** Commits a holder of locks even if it has no branch, so that the caller learns if it lost them through an abort. */
    private record HolderCompletion(BranchScope scope) implements Completion {

        @Override
        public Optional<CompletionPlan.Step> firstStep(CompletionIntent intent, BackgroundAborts aborts) {
            return intent instanceof CompletionIntent.NothingToCommit nothing
                            && nothing.leftOut().isEmpty()
                            && ScopeLocks.isAnyHeld(scope)
                    ? Optional.of(new CompletionPlan.Step.Commit(List.of()))
                    : Optional.empty();
        }
    }
}
