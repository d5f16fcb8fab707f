package dev.concordat.coordinator.config;

import dev.concordat.coordinator.console.ConsoleSettings;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** Validates the console's trace URL. Browsers open it, so it must point to a page and not be a script. */
final class TraceUrlValidator {

    private static final String PROPERTY = "concordat.console.trace-url";

    private TraceUrlValidator() {}

    static @Nullable String check(@Nullable String url) {
        if (url == null
                || (isHttpUrl(url)
                        && (url.contains(ConsoleSettings.TRACE) || url.contains(ConsoleSettings.TRANSACTION)))) {
            return url;
        }
        throw new InvalidConfigurationException(
                PROPERTY,
                "'" + url + "' is not an address with " + ConsoleSettings.TRACE + " or " + ConsoleSettings.TRANSACTION
                        + " in it",
                "Write one such as https://tracing.example/trace/" + ConsoleSettings.TRACE);
    }

    private static boolean isHttpUrl(String url) {
        try {
            URI parsed =
                    URI.create(url.replace(ConsoleSettings.TRANSACTION, "0").replace(ConsoleSettings.TRACE, "0"));
            return parsed.getHost() != null
                    && ("http".equals(parsed.getScheme()) || "https".equals(parsed.getScheme()));
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }
}
