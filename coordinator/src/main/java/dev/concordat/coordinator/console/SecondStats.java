package dev.concordat.coordinator.console;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of one second, as applied on this node: the transactions completed in it and those open at its end.
 *
 * @param open transactions begun or decided, and not completed
 * @param median median milliseconds from a decision to the last acknowledgement; absent if none completed
 * @param slowest the p99 of the same duration
 */
record SecondStats(
        Instant at,
        int commits,
        int aborts,
        int open,
        @Nullable Long median,
        @Nullable Long slowest) {}
