package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import org.jspecify.annotations.Nullable;

/** Rejects idempotency keys in a service without JDBC. */
public final class KeysWithoutDatabase implements TransactionFeature {

    @Override
    public boolean appliesTo(GlobalTransactionOptions options, CallPlan plan) {
        return options.idempotencyKey() != null;
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> work, Next next) {
        throw new IllegalStateException(
                "Idempotency keys are stored in the service's database. Configure a DataSource");
    }
}
