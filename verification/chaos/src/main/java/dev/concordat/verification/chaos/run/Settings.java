package dev.concordat.verification.chaos.run;

import dev.concordat.verification.chaos.schedule.FaultKind;
import dev.concordat.verification.chaos.schedule.Scenarios;
import dev.concordat.verification.chaos.schedule.Schedule;
import dev.concordat.verification.chaos.schedule.ScheduleGenerator;
import java.nio.file.Path;
import java.util.Properties;

/**
 * The settings of a chaos run.
 *
 * @param repository the root of the built source tree
 * @param target the output directory, one per seed or scenario
 * @param schedule the faults and their times
 * @param replay the flags that reproduce the schedule
 * @param reads the number of consistent reads that must succeed
 * @param earlyPrepare whether the transfers select {@code Prepare.ON_RETURN}
 */
record Settings(Path repository, Path target, Schedule schedule, String replay, int reads, boolean earlyPrepare) {

    private static final int MAX_MINUTES = 24 * 60;
    private static final int MAX_TIMES = 1_000;

    /**
     * Reads the {@code chaos.*} properties.
     *
     * @param defaultSeed the seed to use if none is given
     * @throws IllegalArgumentException if a property is invalid; the message names it
     */
    static Settings of(Properties properties, long defaultSeed) {
        Path repository = Path.of(properties.getProperty("chaos.repository", "."));
        Path target = Path.of(properties.getProperty("chaos.target", "target/chaos"));
        int reads = (int) number(properties, "chaos.reads", 0, Integer.MAX_VALUE);
        boolean earlyPrepare = flag(properties, "chaos.early-prepare");
        String options =
                (reads == 0 ? "" : " -Dchaos.reads=" + reads) + (earlyPrepare ? " -Dchaos.early-prepare=true" : "");
        String scenario = text(properties, "chaos.scenario");
        if (!scenario.isEmpty()) {
            int times = (int) number(properties, "chaos.times", 5, MAX_TIMES);
            return new Settings(
                    repository,
                    target.resolve(scenario.replace(',', '+')),
                    Scenarios.named(scenario, times),
                    "-Dchaos.scenario=%s -Dchaos.times=%d".formatted(scenario, times) + options,
                    reads,
                    earlyPrepare);
        }
        long seed = number(properties, "chaos.seed", defaultSeed, Long.MAX_VALUE);
        int minutes = (int) number(properties, "chaos.minutes", 3, MAX_MINUTES);
        String faults = text(properties, "chaos.faults");
        return new Settings(
                repository,
                target.resolve(Long.toString(seed)),
                ScheduleGenerator.generate(seed, minutes, FaultKind.parse(faults)),
                "-Dchaos.seed=%d -Dchaos.minutes=%d%s"
                                .formatted(seed, minutes, faults.isEmpty() ? "" : " -Dchaos.faults=" + faults)
                        + options,
                reads,
                earlyPrepare);
    }

    private static String text(Properties properties, String key) {
        return properties.getProperty(key, "").strip();
    }

    private static boolean flag(Properties properties, String key) {
        String text = text(properties, key);
        if (!text.matches("true|false|")) {
            throw new IllegalArgumentException(key + ": '" + text + "' is neither true nor false");
        }
        return text.equals("true");
    }

    private static long number(Properties properties, String key, long defaultValue, long max) {
        String text = text(properties, key);
        if (text.isEmpty()) {
            return defaultValue;
        }
        if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) > max) {
            throw new IllegalArgumentException(key + ": '" + text + "' is not a number from 0 to " + max);
        }
        return Long.parseLong(text);
    }
}
