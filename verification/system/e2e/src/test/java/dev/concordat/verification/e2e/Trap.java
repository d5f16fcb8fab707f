package dev.concordat.verification.e2e;

import com.sun.net.httpserver.HttpExchange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Catches one exchange in a {@link FaultProxy} and holds it until the test releases or breaks it. Thread-safe. */
final class Trap {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final String pathEnd;
    private final Point point;
    private final AtomicBoolean taken = new AtomicBoolean();
    private final CompletableFuture<String> caught = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private volatile String path = "";

    Trap(String pathEnd, Point point) {
        this.pathEnd = pathEnd;
        this.point = point;
    }

    /** The point at which an exchange is caught. */
    enum Point {
        /** Before the request is forwarded. */
        REQUEST,
        /** After the response has arrived, before it is returned to the caller. */
        RESPONSE
    }

    /** Waits until an exchange is held here and returns its path. */
    String awaitCaught() {
        try {
            return caught.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("nothing was sent to …" + pathEnd, e);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Releases the exchange unchanged. */
    void release() {
        released.complete(true);
    }

    /** Breaks the connection. */
    void disconnect() {
        released.complete(false);
    }

    /** Returns the path of the caught exchange, if there is one. */
    Optional<String> caught() {
        return caught.isDone() ? Optional.of(caught.join()) : Optional.empty();
    }

    /** Stops catching exchanges. One that is already caught stays held. */
    void disarm() {
        taken.set(true);
    }

    boolean catches(HttpExchange exchange) {
        String candidate = exchange.getRequestURI().getPath();
        if (candidate.endsWith(pathEnd) && taken.compareAndSet(false, true)) {
            path = candidate;
            return true;
        }
        return false;
    }

    /** Returns whether the exchange may continue past this point. Blocks if this is the trap's point. */
    boolean pass(Point reached) {
        if (reached != point) {
            return true;
        }
        caught.complete(path);
        return released.completeOnTimeout(false, LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
