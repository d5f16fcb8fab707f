package dev.concordat.verification.probe;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/** A message from a probe process to the {@link Desk}. The process continues when it has the response. */
sealed interface Word extends Serializable {

    /** Records an event of a run. */
    record Entry(String run, Note<?> note) implements Word {}

    /**
     * Reports that the process is handling a coordinator's order.
     *
     * @param moment the point in handling the order
     * @param text a text that contains the transaction ids
     */
    record Callback(Moment moment, String text) implements Word {}

    /** Reports a moment of the TCC branch or message with the given mark. Its run may have ended. */
    record Effect(Moment moment, String run, String mark) implements Word {}

    /**
     * An operation to apply to the run's notes.
     *
     * @param <T> the result type
     */
    @FunctionalInterface
    interface Note<T extends @Nullable Object> extends Serializable {
        T enter(Notes notes);
    }

    /**
     * The response of the {@link Desk}.
     *
     * @param value the operation's result
     * @param refusal the error message, or null on success
     */
    record Answer(@Nullable Object value, @Nullable String refusal) implements Serializable {}
}
