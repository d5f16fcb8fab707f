package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.protocol.PrepareMode;
import java.net.URI;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays the verdict on an attempt without a response until it is known whether the client replaces it, as after a closed
 * idle connection. A replaced attempt is left out of the commit. A conversation cannot leave work out, so its retry has the
 * same branch id, which the participant rejects if the first attempt did arrive. Thread-safe.
 */
public final class Retries<A extends CallAttempt> {

    private static final int FIRST_ERROR = 400;

    private record Failed<A>(A attempt, URI address, Throwable failure) {}

    private @Nullable Failed<A> failed;
    private @Nullable Failed<A> repeated;

    /** Returns the next attempt, which replaces one that has failed. */
    public synchronized Optional<A> next(URI address, Supplier<Optional<A>> opener) {
        Failed<A> replaced = failed;
        failed = null;
        repeated = null;
        if (replaced == null) {
            return opener.get();
        }
        if (replaced.attempt().scope().prepareMode() == PrepareMode.ON_REQUEST
                && replaced.address().equals(address)) {
            repeated = replaced;
            return Optional.of(replaced.attempt());
        }
        replaced.attempt().abandon();
        return opener.get();
    }

    public synchronized void onNoResponse(A attempt, URI address, Throwable failure) {
        if (!ConnectFailures.isCauseOf(failure)) {
            attempt.markSent();
        }
        failed = new Failed<>(attempt, address, failure);
    }

    /** Call this before recording the response. An error does not show that the first request with this id did nothing. */
    public synchronized void onResponse(int status) {
        if (repeated != null && status >= FIRST_ERROR) {
            repeated.attempt().markSent();
            repeated.attempt().onFailure(repeated.failure());
        }
    }

    /** Records that the client makes no more attempts. */
    public synchronized void end() {
        if (failed != null) {
            failed.attempt().onFailure(failed.failure());
            failed = null;
        }
    }
}
