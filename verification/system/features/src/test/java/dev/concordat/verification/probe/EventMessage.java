package dev.concordat.verification.probe;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/** A message from a probe process to the {@link EventServer}. The process continues when it has the response. */
sealed interface EventMessage extends Serializable {

    /** Records an event of a run. */
    record Entry(String run, Note<?> note) implements EventMessage {}

    /**
     * Reports that the process is handling a coordinator's order.
     *
     * @param moment the point in handling the order
     * @param text a text that contains the transaction ids
     */
    record Callback(KillPoint moment, String text) implements EventMessage {}

    /** Reports a moment of the TCC branch or message with the given mark. Its run may have ended. */
    record Effect(KillPoint moment, String run, String mark) implements EventMessage {}

    /**
     * An operation to apply to the run's notes.
     *
     * @param <T> the result type
     */
    @FunctionalInterface
    interface Note<T extends @Nullable Object> extends Serializable {
        T enter(RunRecorder runRecorder);
    }

    /**
     * The response of the {@link EventServer}.
     *
     * @param value the operation's result
     * @param refusal the error message, or null on success
     */
    record Response(@Nullable Object value, @Nullable String refusal) implements Serializable {}
}
