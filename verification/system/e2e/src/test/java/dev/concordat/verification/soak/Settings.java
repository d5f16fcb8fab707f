package dev.concordat.verification.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/**
 * The settings of a run.
 *
 * @param rate the approximate number of operations per second, of all features together
 * @param keyRetention the retention of idempotency keys; {@code off} is the negative control
 */
record Settings(Path repository, Path output, Duration duration, double rate, String keyRetention) {

    static final int RETENTION_SECONDS = 10;
    static final String RETENTION = RETENTION_SECONDS + "s";

    /**
     * The period of the load's bursts. A block of summaries expires only when it is full or no transaction has finished
     * for half the retention, so a low and steady load would rarely let the coordinators forget anything.
     */
    static final int BURST_SECONDS = 18;

    Settings {
        if (duration.toMinutes() < 6 || rate <= 0) {
            throw new IllegalArgumentException("Set soak.minutes to at least 6, and soak.rate above 0");
        }
    }

    static Settings fromSystemProperties() throws IOException {
        Path repository = Path.of(System.getProperty("test.repository"));
        return new Settings(
                repository,
                Files.createDirectories(repository.resolve(
                        "verification/system/e2e/target/soak-" + Instant.now().getEpochSecond())),
                Duration.ofMinutes(Long.parseLong(System.getProperty("soak.minutes", "60"))),
                Double.parseDouble(System.getProperty("soak.rate", "2")),
                System.getProperty("soak.key-retention", RETENTION));
    }

    Duration sampleInterval() {
        return Duration.ofSeconds(Math.max(10, duration.toSeconds() / 120));
    }
}
