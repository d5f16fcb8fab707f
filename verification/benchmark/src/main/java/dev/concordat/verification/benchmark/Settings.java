package dev.concordat.verification.benchmark;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings that all benchmarks share, from the system properties {@code benchmark.*}.
 *
 * @param callers the numbers of concurrent callers, ascending; each gets one table
 * @param rounds the number of rounds, in each of which every subject runs one slice
 * @param slice the duration of a slice
 * @param warmUp the warm-up limit per subject with the most callers
 * @param subjects the subjects to measure, or empty for all; the first subject of a comparison is always measured
 */
public record Settings(List<Integer> callers, int rounds, Duration slice, Duration warmUp, List<String> subjects) {

    /** The root of the built source tree. */
    public static final Path REPOSITORY = Path.of(System.getProperty("benchmark.repository", "../.."));

    /** The directory for results and logs. */
    public static final Path TARGET = Path.of("target", "benchmark");

    /** Returns the settings of a thorough run. */
    public static Settings ofSystem() {
        return ofSystem("1,16,64", 7, 3, 300);
    }

    /** Returns the settings, with the given defaults for properties that are not set. */
    public static Settings ofSystem(String callers, int rounds, int sliceSeconds, int warmUpSeconds) {
        return new Settings(
                listProperty("benchmark.callers", callers)
                        .map(Integer::valueOf)
                        .sorted()
                        .toList(),
                Integer.getInteger("benchmark.rounds", rounds),
                Duration.ofSeconds(Integer.getInteger("benchmark.seconds", sliceSeconds)),
                Duration.ofSeconds(Integer.getInteger("benchmark.warm", warmUpSeconds)),
                listProperty("benchmark.subjects", "").toList());
    }

    static Stream<String> listProperty(String property, String defaultValue) {
        return Stream.of(System.getProperty(property, defaultValue).split(","))
                .map(String::strip)
                .filter(word -> !word.isEmpty());
    }

    /** Returns the warm-up limit. Tables with fewer callers run later and get a tenth of it, to bound the run time. */
    Duration warmUpLimit(int concurrency) {
        return concurrency == callers.getLast() ? warmUp : warmUp.dividedBy(10);
    }

    boolean includes(String subject) {
        return subjects.isEmpty() || subjects.contains(subject);
    }
}
