package dev.concordat.coordinator.config;

import dev.concordat.coordinator.history.HistorySettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/** Validates the history settings. Messages never include the URL, which may contain a password. */
final class HistoryAddress {

    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofDays(3_650);

    private static final String HOST = "([^/?:,\\[\\]]*|\\[[^/?\\]]+])(:\\d{1,5})?";
    private static final Pattern POSTGRESQL =
            Pattern.compile("jdbc:postgresql:(//" + HOST + "(," + HOST + ")*/)?[^/?]+(\\?.*)?");

    private static final String ACTIONS = "node.actions";

    private HistoryAddress() {}

    static HistorySettings check(String cluster, ConcordatProperties.History history, Path dataDir) {
        String url = history.url();
        if (url == null || !POSTGRESQL.matcher(url).matches()) {
            throw new ConfigurationFault(
                    "concordat.history.url",
                    "it is not a PostgreSQL JDBC URL",
                    "Write jdbc:postgresql://host:port/database, or leave the property out to keep no history");
        }
        Duration keep = history.keep();
        if (keep.compareTo(SHORTEST) < 0 || keep.compareTo(LONGEST) > 0) {
            throw new ConfigurationFault(
                    "concordat.history.keep",
                    keep + " is out of range",
                    "Choose a duration from a second to ten years, such as 30d");
        }
        return new HistorySettings(
                cluster, url, history.username(), history.password(), keep, dataDir.resolve(ACTIONS));
    }
}
