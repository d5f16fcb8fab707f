package dev.concordat.verification.benchmark;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * What to measure, from the properties of the module's POM.
 *
 * @param repository root of the built source tree
 * @param target where results and logs go
 * @param callers how many there are at once, ascending, one table for each
 * @param rounds in which each subject has its slice
 * @param slice how long one takes
 * @param warmUp the longest that one subject gets with the most callers
 * @param subjects names to be measured, all if there is none; so is the first of their group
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

    /** Later tables get a fifth, so that a run ends in time. Who is not warm by then is named. */
    Duration longestWarmUp(int atOnce) {
        return atOnce == callers.getLast() ? warmUp : warmUp.dividedBy(5);
    }

    boolean wants(String subject) {
        return subjects.isEmpty() || subjects.contains(subject);
    }
}
