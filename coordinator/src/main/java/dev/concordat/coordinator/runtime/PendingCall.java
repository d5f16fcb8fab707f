package dev.concordat.coordinator.runtime;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call that is on its way, so that others can be begun before anybody waits for it. For one thread at a time.
 *
 * @param <T> what it comes to
 */
public interface PendingCall<T> {

    /**
     * Waits for one entry of the log and for nothing else.
     *
     * @return what it comes to, if that is known then; null if {@link #end} has more to do
     */
    @Nullable
    T soon();

    /** Does the rest, and waits for whatever that takes: on a thread of its own where others would have to wait for it. */
    T end();

    /** Whether {@link #end} only waits for what goes on by itself, so that several may be ended one after the other. */
    default boolean isUnderWay() {
        return false;
    }

    /** The same, read as something else. */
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
