package dev.concordat.coordinator.health;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Comparator;

/**
 * Measures the memory pool in which this JVM's collector keeps long-lived objects. For a collector that continuously
 * repartitions the heap, that is the whole heap.
 */
public final class OldGeneration implements HeapMonitor.HeapProbe {

    private final MemoryPoolMXBean pool;

    public OldGeneration() {
        // No collector supports a usage threshold on a young-generation pool.
        this.pool = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(candidate -> candidate.getType() == MemoryType.HEAP && candidate.isUsageThresholdSupported())
                .max(Comparator.comparingLong(candidate -> candidate.getUsage().getMax()))
                .orElseThrow(() -> new IllegalStateException("this JVM does not tell where its heap is"));
    }

    @Override
    public long maxBytes() {
        long max = pool.getUsage().getMax();
        return max < 0 ? Runtime.getRuntime().maxMemory() : max;
    }

    @Override
    public long freeBytes() {
        return maxBytes() - pool.getUsage().getUsed();
    }

    @Override
    public void collect() {
        System.gc();
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }
}
