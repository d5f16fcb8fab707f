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
     * @return the result if it is then known, or null if {@link #end} has more to do
     */
    @Nullable
    T soon();

    /** Completes the call, blocking as long as necessary. Run it on its own thread if it would delay other calls. */
    T end();

    /** Whether {@link #end} only waits for work that proceeds on its own, so that calls may be ended sequentially. */
    default boolean isUnderWay() {
        return false;
    }

    /** Returns a view of this call with its result converted. */
    default <R> PendingCall<R> map(Function<? super T, ? extends R> reading) {
        return new PendingCall<>() {
            @Override
            public @Nullable R soon() {
                T reached = PendingCall.this.soon();
                return reached == null ? null : reading.apply(reached);
            }

            @Override
            public R end() {
                return reading.apply(PendingCall.this.end());
            }

            @Override
            public boolean isUnderWay() {
                return PendingCall.this.isUnderWay();
            }
        };
    }
}
