package dev.concordat.participant.internal.transaction.incoming;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Receives the response to an incoming call before it leaves this service, whichever instance has handled the call. */
@FunctionalInterface
public interface ResponseGate {

    /** For a caller that reads the branch list itself. */
    ResponseGate OPEN = (status, headers) -> Optional.empty();

    /**
     * Returns the problem to send instead of the response, if any. An error response is never replaced. May block.
     *
     * @param headers returns the value of a response header, or null if it is absent
     */
    Optional<Problem> beforeSend(int status, Function<String, @Nullable String> headers);
}
