package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.Figures;
import dev.concordat.verification.support.Profile;
import dev.concordat.verification.support.WarmUp;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures several subjects in alternating slices, over several rounds. */
final class Comparison {

    private final Figures figures;
    private final Meter meter;
    private final Duration slice;
    private final int rounds;

    Comparison(Meter meter, Duration slice, int rounds, Figures figures) {
        this.figures = figures;
        this.meter = meter;
        this.slice = slice;
        this.rounds = rounds;
    }

    /**
     * Warms up all subjects. The first one is the baseline and goes last, so that its throughput is stable just before
     * the comparison.
     */
    void warmUp(Map<String, Subject> subjects, int callers, Duration longest) throws InterruptedException {
        WarmUp warmUp = new WarmUp(longest, figures);
        for (Map.Entry<String, Subject> subject :
                List.copyOf(subjects.entrySet()).reversed()) {
            warmUp.run(
                    subject.getKey() + ", " + callers + " at once",
                    Meter.jvms(subject.getValue()).values(),
                    () -> Slice.of(subject.getValue(), callers, slice, meter).perSecond());
        }
    }

    /** Returns the measured slices of each subject, after one discarded slice. */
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

    /**
     * Returns a CPU profile of the subject's JVMs as a Markdown table. It runs as long as all the subject's slices
     * together.
     */
    String profile(String title, Subject subject, int callers) throws IOException, InterruptedException {
        Duration length = slice.multipliedBy(rounds);
        return Profile.of(
                title,
                Meter.jvms(subject),
                () -> Slice.of(subject, callers, length, meter).perSecond() * length.toSeconds());
    }
}
