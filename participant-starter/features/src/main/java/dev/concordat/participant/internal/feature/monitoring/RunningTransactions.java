package dev.concordat.participant.internal.feature.monitoring;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.protocol.TransactionId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tracks the transactions that this instance has begun, while their methods run. The coordinators know sagas anyway. */
public final class RunningTransactions implements TransactionFeature {

    private final Map<TransactionId, BranchScope> running = new ConcurrentHashMap<>();

    @Override
    public boolean appliesTo(GlobalTransactionOptions options, CallPlan plan) {
        return !options.saga() && options.resume() == null;
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> work, Next next) throws E {
        BranchScope scope = next.scope();
        running.put(scope.transaction(), scope);
        try {
            return next.proceed(scope, work);
        } finally {
            running.remove(scope.transaction());
        }
    }

    /** Returns those that may hold locks and need a decision of the coordinators. */
    public Stream<BranchScope> scopes() {
        return running.values().stream()
                .filter(scope -> OnePhaseCommit.of(scope).isEmpty()
                        ? scope.wasUsed()
                        : scope.branches().calls().wasAnyOpened());
    }
}
