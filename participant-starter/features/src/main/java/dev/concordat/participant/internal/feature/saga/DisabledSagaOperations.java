package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.SagaOperations;
import dev.concordat.participant.SagaStatus;
import dev.concordat.protocol.TransactionId;
import java.util.Optional;
import org.springframework.transaction.IllegalTransactionStateException;

/** The operations for {@code concordat.enabled=false}, where no saga exists. Thread-safe. */
public final class DisabledSagaOperations implements SagaOperations {

    @Override
    public Optional<SagaStatus> find(TransactionId id) {
        return Optional.empty();
    }

    @Override
    public SagaStatus abort(TransactionId id, String reason) {
        throw new IllegalTransactionStateException(
                "Cannot abort the saga " + id
                        + ": with concordat.enabled=false each step is final. Enable the starter, or use @ConcordatTest in tests");
    }
}
