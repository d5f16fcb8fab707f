package dev.concordat.coordinator.runtime;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call in flight, which lets a caller start several calls before it waits for any. Use it from one thread at a time.
 *
 * @param <T> the result type
 */
public interface PendingCall<T> {

    /**
     * Waits for one log entry and for nothing else.
     *
     * @return the result if it is then known, or null if {@link #await} has more to do
     */
    @Nullable
    T awaitFirstEntry();

    /** Completes the call, blocking as long as necessary. Run it on its own thread if it would delay other calls. */
    T await();

    /** Whether {@link #await} only waits for work that proceeds on its own, so that calls may be ended sequentially. */
    default boolean isInFlight() {
        return false;
    }

    /** Returns a view of this call with its result converted. */
    default <R> PendingCall<R> map(Function<? super T, ? extends R> mapper) {
        return new PendingCall<>() {
            @Override
            public @Nullable R awaitFirstEntry() {
                T result = PendingCall.this.awaitFirstEntry();
                return result == null ? null : mapper.apply(result);
            }

            @Override
            public R await() {
                return mapper.apply(PendingCall.this.await());
            }

            @Override
            public boolean isInFlight() {
                return PendingCall.this.isInFlight();
            }
        };
    }
}
