package dev.concordat.coordinator.log.raft;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Waits that last longer on a starved machine, so that a slow thread is not mistaken for a stuck one (ADR 11). A sleep
 * would not do: the operating system wakes a sleeping thread promptly, however little CPU time the working ones get.
 */
final class StarvationWait {

    /** The inverse of the share of a core below which a wait lasts longer. */
    private static final int WALL_TIME_PER_CPU_TIME = 4;

    /** Limits the wait for a carrier thread, because all of them may be blocked by a disk that hangs. */
    private static final int MAX_INTERVALS = 10;

    private final LongSupplier cpuNanos;

    StarvationWait() {
        this(() -> ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
    }

    /**
     * Uses a custom CPU clock.
     *
     * @param cpuNanos the CPU time of the calling thread; negative if the JVM does not measure it
     */
    StarvationWait(LongSupplier cpuNanos) {
        this.cpuNanos = cpuNanos;
    }

    /** Waits for the interval, and until this thread has had a quarter of it in CPU time, as any working thread has. */
    void awaitCpu(Duration interval) throws InterruptedException {
        Deadline end = Deadline.after(interval);
        long start = cpuNanos.getAsLong();
        long target = start + interval.toNanos() / WALL_TIME_PER_CPU_TIME;
        while (start >= 0 && cpuNanos.getAsLong() < target) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
        Thread.sleep(end.remaining());
    }

    /**
     * Repeats {@link #awaitCpu} until a new virtual thread has run. Virtual threads are not preempted, so one that owns a
     * lock, or is next in line for it, may wait for a carrier thread much longer than other threads wait for a core.
     */
    void awaitCpuAndCarrier(Duration interval) throws InterruptedException {
        Thread probe = Thread.ofVirtual().name("carrier-probe").start(() -> {});
        int intervals = 0;
        do {
            awaitCpu(interval);
        } while (probe.isAlive() && ++intervals < MAX_INTERVALS);
    }
}
