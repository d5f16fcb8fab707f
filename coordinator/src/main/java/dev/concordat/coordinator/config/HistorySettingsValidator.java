package dev.concordat.coordinator.config;

import dev.concordat.coordinator.history.HistorySettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates the history settings. Messages never include the URL, which may contain a password. */
final class HistorySettingsValidator {

    private static final Duration MIN_RETENTION = Duration.ofSeconds(1);
    private static final Duration MAX_RETENTION = Duration.ofDays(3_650);

    private static final String HOST = "([^/?:,\\[\\]]*|\\[[^/?\\]]+])(:\\d{1,5})?";
    private static final Pattern POSTGRESQL =
            Pattern.compile("jdbc:postgresql:(//" + HOST + "(," + HOST + ")*/)?[^/?]+(\\?.*)?");

    private static final String ACTIONS_FILE = "node.actions";

    private HistorySettingsValidator() {}

    static HistorySettings check(
            String cluster, ConcordatProperties.History history, @Nullable String passwordFile, Path dataDir) {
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
        if (passwordFile != null && url.matches(".*[?&]password=.*")) {
            throw new InvalidConfigurationException(
                    "concordat.history.password-file",
                    "the password in concordat.history.url would override it",
                    "Remove the password from the URL");
        }
        Supplier<@Nullable String> password =
                Passwords.read("concordat.history.", history.username(), history.password(), passwordFile);
        return new HistorySettings(
                cluster, url, history.username(), password, retention, dataDir.resolve(ACTIONS_FILE));
    }
}
