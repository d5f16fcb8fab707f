package dev.concordat.benchmark;

import dev.concordat.testing.Profile;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Subjects in turn, again and again. */
final class Comparison {

    private static final PrintStream OUT = System.out;

    /** Slices that differ by less than this say the same. */
    private static final double ALIKE = 0.05;

    /** So near to each other are two slices of the subject that all are compared with, before anything is measured. */
    private static final double AGREED = 0.1;

    /** Slices in a row that are no better than the best one, after which a subject is taken for warm. */
    private static final int ENOUGH = 5;

    private static final int LONGEST_WARM_UP = 40;

    private final Meter meter;
    private final Duration slice;
    private final int rounds;

    Comparison(Meter meter, Duration slice, int rounds) {
        this.meter = meter;
        this.slice = slice;
        this.rounds = rounds;
    }

    /**
     * Runs each until five slices in a row are no better than the best before them: a JVM compiles its code while it runs, for
     * minutes, and with the same processors that are measured. Then two slices of the first subject have to agree.
     */
    void warmUp(Map<String, Subject> subjects, int callers) throws InterruptedException {
        for (Map.Entry<String, Subject> subject : subjects.entrySet()) {
            double best = 0;
            int noBetter = 0;
            for (int i = 0; i < LONGEST_WARM_UP && noBetter < ENOUGH; i++) {
                double now = Slice.of(subject.getValue(), callers, slice, meter).perSecond();
                noBetter = now > (1 + ALIKE) * best ? 0 : noBetter + 1;
                best = Math.max(best, now);
            }
            if (noBetter < ENOUGH) {
                OUT.println("After " + LONGEST_WARM_UP + " slices it still gets faster: " + subject.getKey());
            }
        }
        settle(subjects.values().iterator().next(), callers);
    }

    private void settle(Subject baseline, int callers) throws InterruptedException {
        double before = Slice.of(baseline, callers, slice, meter).perSecond();
        for (int i = 0; i < LONGEST_WARM_UP; i++) {
            double now = Slice.of(baseline, callers, slice, meter).perSecond();
            if (Math.abs(now - before) <= AGREED * Math.max(now, before)) {
                return;
            }
            before = now;
        }
        OUT.println("No two slices of the baseline agree: the machine has something else to do");
    }

    /** Slices of each subject, after one that does not count. */
    Map<String, List<Slice>> run(Map<String, Subject> subjects, int callers) throws InterruptedException {
        for (Subject subject : subjects.values()) {
            Slice.of(subject, callers, slice, meter);
        }
        Map<String, List<Slice>> slices = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (Map.Entry<String, Subject> subject : subjects.entrySet()) {
                slices.computeIfAbsent(subject.getKey(), name -> new ArrayList<>())
                        .add(Slice.of(subject.getValue(), callers, slice, meter));
            }
        }
        return slices;
    }

    /** Where the processor time of its JVMs goes, as a table in Markdown; over as long as all of its slices take. */
    String profile(String title, Subject subject, int callers) throws IOException, InterruptedException {
        Map<String, ProcessHandle> jvms = new TreeMap<>(subject.processes());
        jvms.put(Meter.CALLER, ProcessHandle.current());
        Duration length = slice.multipliedBy(rounds);
        return Profile.of(
                title, jvms, () -> Slice.of(subject, callers, length, meter).perSecond() * length.toSeconds());
    }
}
