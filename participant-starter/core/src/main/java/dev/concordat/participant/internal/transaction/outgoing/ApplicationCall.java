package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.Conflict;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * One call as the application sees it, with all its redirects and the reading of its body. If it fails, none of its exchanges
 * may commit. Thread-safe.
 */
public final class ApplicationCall {

    private static final int FIRST_ERROR = 400;

    private final List<OutgoingCall> exchanges = new CopyOnWriteArrayList<>();
    private final List<Write> writes = new ArrayList<>();
    private final @Nullable ApplicationCall outer;

    /** An exchange that has reported work. */
    private record Write(OutgoingCall exchange, String method, URI address) {

        /** Ignores the query and the body, because an interceptor may change them for each attempt. */
        boolean hasSameTarget(Write later) {
            return exchange.hasWork()
                    && !exchange.equals(later.exchange)
                    && method.equals(later.method)
                    && Objects.equals(address.getAuthority(), later.address.getAuthority())
                    && Objects.equals(address.getPath(), later.address.getPath());
        }
    }

    public ApplicationCall() {
        this(null);
    }

    /** Creates a call whose exchanges also belong to {@code outer}, which is watched further up in the client. */
    public ApplicationCall(@Nullable ApplicationCall outer) {
        this.outer = outer;
    }

    public void add(OutgoingCall exchange) {
        exchanges.add(exchange);
        if (outer != null) {
            outer.add(exchange);
        }
    }

    /**
     * Aborts if this exchange and a request of the same call to the same path have both written. Neither can be left out, because
     * the application may receive either response. Call it after the response is recorded.
     */
    public synchronized void checkRepeat(OutgoingCall exchange, String method, URI address) {
        if (outer != null) {
            outer.checkRepeat(exchange, method, address);
        }
        if (!exchange.hasWork()) {
            return;
        }
        Write write = new Write(exchange, method, address);
        if (writes.stream().anyMatch(earlier -> earlier.hasSameTarget(write))) {
            exchange.scope()
                    .branches()
                    .setRollbackOnly(
                            AbortCode.LOST_CALL,
                            "the request to " + CallTarget.of(address) + " was repeated after it had succeeded, so its"
                                    + " work would commit twice. Let interceptors retry only errors");
        }
        writes.add(write);
    }

    /** Whether a failure would have anything to undo. */
    public boolean hasWork() {
        return exchanges.stream().anyMatch(OutgoingCall::hasWork);
    }

    /** Whether the result that the application receives can contradict what a callee has kept or undone, or reports a conflict. */
    public boolean needsResult() {
        return conflict().isPresent()
                || exchanges.stream().anyMatch(exchange -> exchange.hasWork() || exchange.isUndone());
    }

    /** Returns the conflict on which the last exchange has failed. */
    public Optional<Conflict> conflict() {
        return exchanges.isEmpty() ? Optional.empty() : exchanges.getLast().conflict();
    }

    /** Lets the call's exception show its conflict, even if the application makes other calls before it throws it again. */
    public void markConflict(Throwable failure) {
        conflict().ifPresent(conflict -> exchanges.getLast().scope().conflicts().mark(failure, conflict));
    }

    /** Records the status that the application receives. */
    public void onStatus(int status) {
        if (status >= FIRST_ERROR) {
            discard("status " + status);
        } else {
            onSuccess();
        }
    }

    /** Records that the application receives a success. It hides an undone exchange unless a retry or other work explains it. */
    public void onSuccess() {
        OutgoingCall hidden = null;
        for (OutgoingCall exchange : exchanges) {
            if (exchange.isUndone()) {
                hidden = exchange;
            } else if (exchange.hasSucceeded()) {
                hidden = null;
            }
        }
        if (hidden != null && !hasWork()) {
            hidden.onSuccessDelivered();
        }
    }

    /** Records that the application receives an exception. */
    public void onFailure(Throwable failure) {
        markConflict(failure);
        discard(failure.getClass().getSimpleName());
    }

    public void discard(String problem) {
        exchanges.forEach(exchange -> exchange.onDiscarded(problem));
    }

    /** A step of the call. */
    public interface Step<T extends @Nullable Object, E extends Exception> {
        T run() throws IOException, E;
    }

    /** Runs a step whose failure is that of the call. */
    public <T extends @Nullable Object, E extends Exception> T watch(Step<T, E> step) throws IOException, E {
        try {
            return step.run();
        } catch (Throwable failure) {
            onFailure(failure);
            throw failure;
        }
    }

    /** Returns a body whose read errors are failures of the call. */
    public InputStream watchBody(InputStream body) {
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
