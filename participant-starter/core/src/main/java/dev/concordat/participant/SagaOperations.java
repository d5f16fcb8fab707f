package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import java.util.Optional;

/**
 * Looks up and aborts sagas by their id, without resuming them. The starter provides it as a bean. Its calls take effect immediately,
 * also inside a transaction, and need the principal that began the saga. Thread-safe.
 */
public interface SagaOperations {

    /** The number of characters at which the reason of an abort is cut. */
    int MAX_REASON_LENGTH = 500;

    /**
     * Returns the saga; empty if the id is not that of a saga, or the saga has finished and is forgotten.
     *
     * @throws SagaNotSuspendedException with {@code UNAVAILABLE} if no coordinator has responded
     */
    Optional<SagaStatus> find(TransactionId id);

    /**
     * Aborts the saga, also while a request is running in it, which then fails. It returns at the decision, possibly before the
     * cancels have run. A saga that has already aborted keeps its first reason.
     *
     * @param reason the text for the cancel handlers and for operators. Control characters become blanks
     * @return the aborted saga
     * @throws SagaNotSuspendedException if the saga has committed, is not found, or no coordinator has accepted the request
     * @throws UnknownOutcomeException if the abort was not confirmed; it can be repeated
     */
    SagaStatus abort(TransactionId id, String reason);

    /** Like {@link #find(TransactionId)}. Throws {@link InvalidSagaIdException} if the text is not an id. */
    default Optional<SagaStatus> find(String id) {
        return find(parse(id));
    }

    /** Like {@link #abort(TransactionId, String)}. Throws {@link InvalidSagaIdException} if the text is not an id. */
    default SagaStatus abort(String id, String reason) {
        return abort(parse(id), reason);
    }

    private static TransactionId parse(String id) {
        try {
            return TransactionId.parse(id);
        } catch (IllegalArgumentException malformed) {
            throw new InvalidSagaIdException("The saga id", malformed);
        }
    }
}
