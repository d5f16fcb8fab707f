package dev.concordat.verification.services;

import dev.concordat.participant.GlobalTransactionAbortedException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.web.reactive.function.client.WebClientResponseException;

/** What the sender of a request has received: a response or a failure. */
record Outcome(String response, Throwable failure) {

    boolean returned() {
        return failure == null;
    }

    boolean threw(Class<? extends Throwable> type) {
        return threw(type, "");
    }

    /** Whether the failure or one of its causes has this type, and this text in its message. */
    boolean threw(Class<? extends Throwable> type, String text) {
        return causes().anyMatch(
                        cause -> type.isInstance(cause) && describe(cause).contains(text));
    }

    /** Unlike the other clients, WebClient leaves the response's body out of the message. */
    private static String describe(Throwable cause) {
        return cause instanceof WebClientResponseException response
                ? cause + response.getResponseBodyAsString()
                : cause.toString();
    }

    boolean abortedAs(String... reasons) {
        return failure instanceof GlobalTransactionAbortedException aborted
                && List.of(reasons).contains(aborted.reason());
    }

    private Stream<Throwable> causes() {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }

    @Override
    public String toString() {
        return returned() ? response : causes().toList().toString();
    }
}
