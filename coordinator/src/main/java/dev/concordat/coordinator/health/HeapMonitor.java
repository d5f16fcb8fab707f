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
    private static final long MIN_GC_INTERVAL = Duration.ofSeconds(10).toNanos();
    private static final int GC_INTERVAL_FACTOR = 50;

    /** Measures the heap of this process. */
    public interface HeapProbe {

        /** Returns the total space for long-lived objects. */
        long maxBytes();

        /** Returns the free space. Uncollected garbage counts as used. */
        long freeBytes();

        void collect();

        /** Returns the current time of a monotonic clock. */
        long nanos();
    }

    private final HeapProbe heapProbe;
    private final NodeVitals vitals;
    private final long threshold;
    private long nextCollection;
    private boolean low;

    public HeapMonitor(HeapProbe heapProbe, NodeVitals vitals) {
        this.heapProbe = heapProbe;
        this.vitals = vitals;
        this.threshold = heapProbe.maxBytes() / 4;
        this.nextCollection = heapProbe.nanos();
    }

    public void check() {
        boolean wasLow = low;
        long required = low ? threshold + threshold / 8 : threshold;
        long free = heapProbe.freeBytes();
        if (free >= required) {
            low = false;
        } else if (heapProbe.nanos() - nextCollection >= 0 || (!low && free < threshold / 2)) {
            free = collectAndMeasure();
            low = free < required;
        }
        vitals.setHeap(new NodeVitals.Heap(free, threshold, low));
        if (low != wasLow) {
            logChange(free);
        }
    }

    private long collectAndMeasure() {
        long begin = heapProbe.nanos();
        heapProbe.collect();
        long end = heapProbe.nanos();
        nextCollection = end + Math.max(MIN_GC_INTERVAL, GC_INTERVAL_FACTOR * (end - begin));
        return heapProbe.freeBytes();
    }

    private void logChange(long free) {
        (low ? LOGGER.atWarn() : LOGGER.atInfo())
                .addKeyValue("free", free)
                .addKeyValue("floor", threshold)
                .log(low ? "Memory is low: rejecting new work" : "Memory is sufficient again");
    }
}
