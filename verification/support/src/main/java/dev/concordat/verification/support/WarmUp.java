package dev.concordat.verification.support;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Runs a load until the JVMs have JIT-compiled its code. Compilation takes minutes, longer on a slow machine, and uses
 * the CPUs that are being measured. Throughput alone does not show when it is finished, because it fluctuates more than
 * that on a shared machine.
 */
public final class WarmUp {

    /** The share of CPU time below which the compilers count as quiet. */
    private static final double MAX_JIT_SHARE = 0.05;

    /** The relative throughput difference up to which two slices agree. */
    private static final double RATE_TOLERANCE = 0.1;

    /** The number of consecutive quiet slices required. A single one may be only a pause in compilation. */
    private static final int REQUIRED_QUIET_SLICES = 3;

    private static final PrintStream OUT = System.out;

    private final Duration timeout;

    /**
     * Creates a warm-up with a time limit.
     *
     * @param timeout the time after which the warm-up ends even if it is incomplete
     */
    public WarmUp(Duration timeout) {
        this.timeout = timeout;
    }

    /** A few seconds of load. */
    @FunctionalInterface
    public interface Slice {
        /** Runs the load and returns the operations per second. */
        double run() throws InterruptedException;
    }

    /**
     * Runs slices until the compilers have been quiet for three and the last two agree within 10%, then prints the
     * result.
     *
     * @param label the label to print
     * @return whether the warm-up converged within its limit
     */
    public boolean run(String label, Collection<ProcessHandle> jvms, Slice slice) throws InterruptedException {
        long begin = System.nanoTime();
        double rateBefore = 0;
        int quietSlices = 0;
        while (true) {
            List<CpuUsage> before = usages(jvms);
            double rate = slice.run();
            double jitShare = jitShare(before, usages(jvms));
            quietSlices = jitShare < MAX_JIT_SHARE ? quietSlices + 1 : 0;
            boolean isWarm = quietSlices >= REQUIRED_QUIET_SLICES
                    && Math.abs(rate - rateBefore) <= RATE_TOLERANCE * Math.max(rate, rateBefore);
            Duration elapsed = Duration.ofNanos(System.nanoTime() - begin);
            if (isWarm || elapsed.compareTo(timeout) > 0) {
                printResult(label, isWarm, elapsed, jitShare);
                return isWarm;
            }
            OUT.printf("%s: %.1f a second, compilers take %.0f %%%n", label, rate, 100 * jitShare);
            rateBefore = rate;
        }
    }

    private void printResult(String label, boolean isWarm, Duration elapsed, double jitShare) {
        OUT.printf(
                "%s: %s after %d s, compilers take %.0f %%%n",
                label, isWarm ? "warm" : "NOT WARM", elapsed.toSeconds(), 100 * jitShare);
    }

    /** Returns the usage of each JVM, in iteration order. */
    public static List<CpuUsage> usages(Collection<ProcessHandle> jvms) {
        return jvms.stream().map(CpuUsage::of).toList();
    }

    /** Returns the compilers' share of the CPU time between two readings of the same JVMs, from 0 to 1. */
    public static double jitShare(List<CpuUsage> before, List<CpuUsage> after) {
        double jitNanos = 0;
        double totalNanos = 0;
        for (int i = 0; i < before.size(); i++) {
            CpuUsage used = after.get(i).since(before.get(i));
            jitNanos += used.jitTime().toNanos();
            totalNanos += used.cpu().toNanos();
        }
        return totalNanos == 0 ? 0 : jitNanos / totalNanos;
    }
}
