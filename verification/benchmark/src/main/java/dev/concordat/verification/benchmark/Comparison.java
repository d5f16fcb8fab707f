package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.Profile;
import dev.concordat.verification.support.WarmUp;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures several subjects in alternating slices, over several rounds, and reports one table per number of callers. */
final class Comparison {

    private final Settings settings;
    private final Meter meter;
    private final Report report;

    Comparison(Settings settings, Meter meter, Report report) {
        this.settings = settings;
        this.meter = meter;
        this.report = report;
    }

    /**
     * Measures the subjects, of which the first is the baseline. The run starts with the most callers, because a single
     * caller makes too few calls for all its code to be compiled in time.
     */
    List<Table> run(String title, Map<String, Subject> subjects) throws InterruptedException {
        List<Table> tables = new ArrayList<>();
        for (int callers : settings.callers().reversed()) {
            List<String> cold = warmUp(subjects, callers);
            Table table = new Table(title, callers, slices(subjects, callers));
            report.add(table.markdown() + (cold.isEmpty() ? "" : "Warm-up did not converge: " + cold + "\n"));
            tables.add(table);
        }
        return tables;
    }

    /** Warms up the baseline last, so that it is stable just before the comparison. Returns the subjects that are still cold. */
    private List<String> warmUp(Map<String, Subject> subjects, int callers) throws InterruptedException {
        WarmUp warmUp = new WarmUp(settings.warmUpLimit(callers));
        List<String> cold = new ArrayList<>();
        for (Map.Entry<String, Subject> subject :
                List.copyOf(subjects.entrySet()).reversed()) {
            if (!warmUp.run(
                    subject.getKey() + ", " + callers + " concurrent",
                    Meter.jvms(subject.getValue()).values(),
                    () -> Slice.of(subject.getValue(), callers, settings.slice(), meter)
                            .perSecond())) {
                cold.add(subject.getKey());
            }
        }
        return cold;
    }

    /** Returns the measured slices of each subject, after one discarded slice. */
    private Map<String, List<Slice>> slices(Map<String, Subject> subjects, int callers) throws InterruptedException {
        for (Subject subject : subjects.values()) {
            Slice.of(subject, callers, settings.slice(), meter);
        }
        Map<String, List<Slice>> slices = new LinkedHashMap<>();
        for (int round = 0; round < settings.rounds(); round++) {
            for (Map.Entry<String, Subject> subject : subjects.entrySet()) {
                slices.computeIfAbsent(subject.getKey(), name -> new ArrayList<>())
                        .add(Slice.of(subject.getValue(), callers, settings.slice(), meter));
            }
        }
        return slices;
    }

    /** Reports a CPU profile of the subject's JVMs under the most callers. */
    void profile(String title, Subject subject) throws IOException, InterruptedException {
        Duration length = settings.slice().multipliedBy(settings.rounds());
        int callers = settings.callers().getLast();
        report.add(Profile.of(
                title + ", " + callers + " concurrent",
                Meter.jvms(subject),
                () -> Slice.of(subject, callers, length, meter).perSecond() * length.toSeconds()));
    }
}
