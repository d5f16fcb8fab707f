package dev.concordat.verification.benchmark;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The benchmark settings, read from the properties of the module's POM.
 *
 * @param repository the root of the built source tree
 * @param target the directory for results and logs
 * @param callers the numbers of concurrent callers, ascending; each gets one table
 * @param rounds the number of rounds, in each of which every subject runs one slice
 * @param slice the duration of a slice
 * @param warmUp the warm-up limit per subject with the most callers
 * @param subjects the subjects to measure, or empty for all; the first subject of their comparison is always measured
 *     too
 */
record Settings(
        Path repository,
        Path target,
        List<Integer> callers,
        int rounds,
        Duration slice,
        Duration warmUp,
        List<String> subjects) {

    static Settings ofSystem() {
        return new Settings(
                Path.of(System.getProperty("cost.repository", "../..")),
                Path.of(System.getProperty("cost.target", "target/cost")),
                words("cost.callers", "1,16").map(Integer::valueOf).sorted().toList(),
                Integer.getInteger("cost.rounds", 3),
                Duration.ofSeconds(Integer.getInteger("cost.seconds", 3)),
                Duration.ofSeconds(Integer.getInteger("cost.warm", 300)),
                words("cost.subjects", "").toList());
    }

    private static Stream<String> words(String property, String usual) {
        return Stream.of(System.getProperty(property, usual).split(","))
                .map(String::strip)
                .filter(word -> !word.isEmpty());
    }

    /**
     * Returns the warm-up limit. Later tables get a fifth of it, to bound the run time. Subjects that are not warm by
     * then are reported.
     */
    Duration longestWarmUp(int atOnce) {
        return atOnce == callers.getLast() ? warmUp : warmUp.dividedBy(5);
    }

    boolean wants(String subject) {
        return subjects.isEmpty() || subjects.contains(subject);
    }
}
