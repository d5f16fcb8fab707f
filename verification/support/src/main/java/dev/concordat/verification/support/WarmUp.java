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
    private static final double QUIET = 0.05;

    /** The relative throughput difference up to which two slices agree. */
    private static final double AGREED = 0.1;

    /** The number of consecutive quiet slices required. A single one may be only a pause in compilation. */
    private static final int ENOUGH = 3;

    private static final PrintStream OUT = System.out;

    private final Duration longest;

    /**
     * Creates a warm-up with a time limit.
     *
     * @param longest the time after which the warm-up ends even if it is incomplete
     */
    public WarmUp(Duration longest) {
        this.longest = longest;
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
     * @param what the label to print
     * @return whether the warm-up converged within its limit
     */
    public boolean run(String what, Collection<ProcessHandle> jvms, Slice slice) throws InterruptedException {
        long begin = System.nanoTime();
        double rateBefore = 0;
        int quiet = 0;
        while (true) {
            List<Usage> before = usages(jvms);
            double rate = slice.run();
            double compiling = compiling(before, usages(jvms));
            quiet = compiling < QUIET ? quiet + 1 : 0;
            boolean isWarm = quiet >= ENOUGH && Math.abs(rate - rateBefore) <= AGREED * Math.max(rate, rateBefore);
            Duration taken = Duration.ofNanos(System.nanoTime() - begin);
            if (isWarm || taken.compareTo(longest) > 0) {
                end(what, isWarm, taken, compiling);
                return isWarm;
            }
            rateBefore = rate;
        }
    }

    private void end(String what, boolean isWarm, Duration taken, double compiling) {
        OUT.printf(
                "%s: %s after %d s, compilers take %.0f %%%n",
                what, isWarm ? "warm" : "NOT WARM", taken.toSeconds(), 100 * compiling);
    }

    /** Returns the usage of each JVM, in iteration order. */
    public static List<Usage> usages(Collection<ProcessHandle> jvms) {
        return jvms.stream().map(Usage::of).toList();
    }

    /** Returns the compilers' share of the CPU time between two readings of the same JVMs, from 0 to 1. */
    public static double compiling(List<Usage> before, List<Usage> after) {
        double compiling = 0;
        double all = 0;
        for (int i = 0; i < before.size(); i++) {
            Usage used = after.get(i).since(before.get(i));
            compiling += used.compiling().toNanos();
            all += used.cpu().toNanos();
        }
        return all == 0 ? 0 : compiling / all;
    }
}
