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

/** Subjects in turn, again and again. */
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

    /** The first subject comes last, so that two of its slices agree just before all are compared with it. */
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
        Duration length = slice.multipliedBy(rounds);
        return Profile.of(
                title,
                Meter.jvms(subject),
                () -> Slice.of(subject, callers, length, meter).perSecond() * length.toSeconds());
    }
}
