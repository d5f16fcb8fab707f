package dev.concordat.verification.benchmark;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings that all benchmarks share, from the system properties {@code benchmark.*}.
 *
 * @param rounds the number of rounds, in each of which every subject runs one slice
 * @param slice the duration of a slice
 * @param warmUp the time limit of a warm-up
 */
public record Settings(int rounds, Duration slice, Duration warmUp) {

    /** The root of the built source tree. */
    public static final Path REPOSITORY = Path.of(System.getProperty("benchmark.repository", "../.."));

    /** The directory for results and logs. */
    public static final Path TARGET = Path.of("target", "benchmark");

    /** The options of all measured JVMs. */
    public static final List<String> JVM =
            List.of(System.getProperty("benchmark.jvm", "-XX:+UseSerialGC -Xms1g -Xmx1g -XX:+UseTransparentHugePages")
                    .split(" "));

    /** Returns the settings, with defaults for properties that are not set. */
    public static Settings ofSystem() {
        return new Settings(
                Integer.getInteger("benchmark.rounds", 5),
                Duration.ofSeconds(Integer.getInteger("benchmark.seconds", 4)),
                Duration.ofSeconds(Integer.getInteger("benchmark.warm", 1200)));
    }
}
