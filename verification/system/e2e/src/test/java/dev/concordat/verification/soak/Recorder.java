package dev.concordat.verification.soak;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects a run's samples and successes, and appends them to {@code samples.csv} and {@code events.log}. Thread-safe. */
final class Recorder {

    private final long start = System.nanoTime();
    private final Path output;
    private final GrowthRule rule;
    private final Map<String, Series> series = new TreeMap<>();
    private final Map<String, List<GrowthRule.Sample>> successes = new TreeMap<>();

    private record Series(long tolerance, List<GrowthRule.Sample> samples) {}

    Recorder(Settings settings) {
        this.output = settings.output();
        this.rule = new GrowthRule(settings.duration());
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    synchronized void sample(String name, long value, long tolerance) {
        series.computeIfAbsent(name, key -> new Series(tolerance, new ArrayList<>()))
                .samples()
                .add(new GrowthRule.Sample(elapsed(), value));
        append("samples.csv", name + "," + value);
    }

    /** Requires the task to succeed in every window of the second half. */
    synchronized void expect(String task) {
        successes.put(task, new ArrayList<>());
    }

    synchronized void recordSuccess(String task) {
        successes.get(task).add(new GrowthRule.Sample(elapsed(), 1));
        log(task + ",ok");
    }

    synchronized void log(String event) {
        append("events.log", event.replace('\n', ' '));
    }

    /** Returns the series that grow, and the tasks that stopped succeeding. */
    synchronized List<String> violations() {
        List<String> found = new ArrayList<>();
        series.forEach((name, values) -> rule.check(values.samples(), values.tolerance())
                .ifPresent(violation -> found.add(name + " " + violation)));
        successes.forEach((task, times) -> {
            List<Integer> counts = rule.windows(times).stream().map(List::size).toList();
            // A busy machine slows a task down, but not to a tenth.
            if (Collections.min(counts) * 10 <= Collections.max(counts)) {
                found.add(task + " did not keep succeeding: " + counts);
            }
        });
        return found;
    }

    private void append(String file, String line) {
        try {
            Files.writeString(
                    output.resolve(file),
                    elapsed().toSeconds() + "," + line + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
