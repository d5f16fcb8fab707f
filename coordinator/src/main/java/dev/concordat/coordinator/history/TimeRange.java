package dev.concordat.coordinator.history;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A time range, unbounded where a bound is null.
 *
 * @param from inclusive
 * @param to exclusive
 */
record TimeRange(@Nullable Instant from, @Nullable Instant to) {

    boolean isEmpty() {
        return from != null && to != null && !from.isBefore(to);
    }
}
