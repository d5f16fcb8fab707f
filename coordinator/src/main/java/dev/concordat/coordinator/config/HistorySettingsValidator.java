package dev.concordat.coordinator.config;

import dev.concordat.coordinator.history.HistorySettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/** Validates the history settings. Messages never include the URL, which may contain a password. */
final class HistorySettingsValidator {

    private static final Duration MIN_RETENTION = Duration.ofSeconds(1);
    private static final Duration MAX_RETENTION = Duration.ofDays(3_650);

    private static final String HOST = "([^/?:,\\[\\]]*|\\[[^/?\\]]+])(:\\d{1,5})?";
    private static final Pattern POSTGRESQL =
            Pattern.compile("jdbc:postgresql:(//" + HOST + "(," + HOST + ")*/)?[^/?]+(\\?.*)?");

    private static final String ACTIONS_FILE = "node.actions";

    private HistorySettingsValidator() {}

    static HistorySettings check(String cluster, ConcordatProperties.History history, Path dataDir) {
        String url = history.url();
        if (url == null || !POSTGRESQL.matcher(url).matches()) {
            throw new InvalidConfigurationException(
                    "concordat.history.url",
                    "it is not a PostgreSQL JDBC URL",
                    "Write jdbc:postgresql://host:port/database, or leave the property out to keep no history");
        }
        Duration retention = history.keep();
        if (retention.compareTo(MIN_RETENTION) < 0 || retention.compareTo(MAX_RETENTION) > 0) {
            throw new InvalidConfigurationException(
                    "concordat.history.keep",
                    retention + " is out of range",
                    "Choose a duration from a second to ten years, such as 30d");
        }
        return new HistorySettings(
                cluster, url, history.username(), history.password(), retention, dataDir.resolve(ACTIONS_FILE));
    }
}
