package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.http.CallFailures;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * One call as the application sees it, with all its redirects and the reading of its body. If it fails, none of its exchanges
 * may commit. Thread-safe.
 */
final class ApplicationCall implements CallFailures.Listener {

    private static final int FIRST_ERROR = 400;

    private final List<OutgoingCall> exchanges = new CopyOnWriteArrayList<>();

    void add(OutgoingCall exchange) {
        exchanges.add(exchange);
    }

    /** Whether a failure would have anything to undo. */
    boolean hasWork() {
        return exchanges.stream().anyMatch(OutgoingCall::hasWork);
    }

    @Override
    public void onStatus(int status) {
        if (status >= FIRST_ERROR) {
            discard("status " + status);
        }
    }

    @Override
    public void onFailure(Throwable failure) {
        discard(failure.getClass().getSimpleName());
    }

    void discard(String problem) {
        exchanges.forEach(exchange -> exchange.onDiscarded(problem));
    }

    /** A step of the call. */
    interface Step<T extends @Nullable Object, E extends Exception> {
        T run() throws IOException, E;
    }

    /** Runs a step whose failure is that of the call. */
    <T extends @Nullable Object, E extends Exception> T watch(Step<T, E> step) throws IOException, E {
        try {
            return step.run();
        } catch (Throwable failure) {
            onFailure(failure);
            throw failure;
        }
    }

    /** Returns a body whose read errors are failures of the call. */
    InputStream watchBody(InputStream body) {
        return new FilterInputStream(body) {
            @Override
            public int read() throws IOException {
                return watch(in::read);
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return watch(() -> in.read(into, offset, length));
            }
        };
    }
}
