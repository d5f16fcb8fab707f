package dev.concordat.coordinator.health;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the free space in the long-lived part of the heap, which mainly holds transactions. Below a threshold of a
 * quarter of it, new work is rejected until an eighth more than the threshold is free. Not thread-safe.
 *
 * <p>Used memory may be garbage, which the JVM collects only when it runs out of space. This class therefore requests a
 * collection a little earlier and measures afterwards. At the threshold, collections are at least ten seconds apart and
 * take at most a fiftieth of the time. One always runs before free space falls below half the threshold.
 */
public final class HeapMonitor {

    private static final Logger LOGGER = LoggerFactory.getLogger(HeapMonitor.class);
    private static final long SHORTEST_PAUSE = Duration.ofSeconds(10).toNanos();
    private static final int PAUSES = 50;

    /** Measures the heap of this process. */
    public interface Probe {

        /** Returns the total space for long-lived objects. */
        long maxBytes();

        /** Returns the free space. Uncollected garbage counts as used. */
        long freeBytes();

        void collect();

        /** Returns the current time of a monotonic clock. */
        long nanos();
    }

    private final Probe probe;
    private final NodeVitals vitals;
    private final long floor;
    private long nextCollection;
    private boolean low;

    public HeapMonitor(Probe probe, NodeVitals vitals) {
        this.probe = probe;
        this.vitals = vitals;
        this.floor = probe.maxBytes() / 4;
        this.nextCollection = probe.nanos();
    }

    public void check() {
        boolean before = low;
        long enough = low ? floor + floor / 8 : floor;
        long free = probe.freeBytes();
        if (free >= enough) {
            low = false;
        } else if (probe.nanos() - nextCollection >= 0 || (!low && free < floor / 2)) {
            free = collected();
            low = free < enough;
        }
        vitals.heap(new NodeVitals.Heap(free, floor, low));
        if (low != before) {
            logChange(free);
        }
    }

    private long collected() {
        long begin = probe.nanos();
        probe.collect();
        long end = probe.nanos();
        nextCollection = end + Math.max(SHORTEST_PAUSE, PAUSES * (end - begin));
        return probe.freeBytes();
    }

    private void logChange(long free) {
        (low ? LOGGER.atWarn() : LOGGER.atInfo())
                .addKeyValue("free", free)
                .addKeyValue("floor", floor)
                .log(low ? "Memory is low: rejecting new work" : "Memory is sufficient again");
    }
}
