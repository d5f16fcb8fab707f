package dev.concordat.verification.support;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Load until JVMs have compiled what it runs. They do so for minutes, on the processors that are measured, and for the longer the slower
 * the machine is. Throughput alone does not tell when that is over: on a machine that others use too it goes up and down by more.
 */
public final class WarmUp {

    /** Before the name of what did not get warm, among figures; the figure is the compilers' part at the end. */
    public static final String NOT_WARM = "not.warm.";

    /** Of the processor time of warm JVMs their compilers take less. */
    private static final double QUIET = 0.05;

    /** Slices that differ by less say the same. */
    private static final double AGREED = 0.1;

    /** Quiet slices in a row: a single one may be a pause of the compilers. */
    private static final int ENOUGH = 3;

    private static final PrintStream OUT = System.out;

    private final Duration longest;
    private final Figures figures;

    /**
     * @param longest after which one ends anyway
     * @param figures where that is noted
     */
    public WarmUp(Duration longest, Figures figures) {
        this.longest = longest;
        this.figures = figures;
    }

    /** Some seconds of load. */
    @FunctionalInterface
    public interface Slice {
        /** Returns operations a second. */
        double run() throws InterruptedException;
    }

    /**
     * Runs slices until the compilers have been quiet for three, of which the last two agree within a tenth, and says how it ended.
     *
     * @param what letters, digits, commas and spaces
     */
    public void run(String what, Collection<ProcessHandle> jvms, Slice slice) throws InterruptedException {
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
                return;
            }
            rateBefore = rate;
        }
    }

    private void end(String what, boolean isWarm, Duration taken, double compiling) {
        OUT.printf(
                "%s: %s after %d s, compilers take %.0f %%%n",
                what, isWarm ? "warm" : "NOT WARM", taken.toSeconds(), 100 * compiling);
        if (!isWarm) {
            figures.note(NOT_WARM + what.replace(' ', '-'), compiling);
        }
    }

    /** Of each, in their order. */
    public static List<Usage> usages(Collection<ProcessHandle> jvms) {
        return jvms.stream().map(Usage::of).toList();
    }

    /** The compilers' part of what the same JVMs have used between two moments, from 0 to 1. */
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
