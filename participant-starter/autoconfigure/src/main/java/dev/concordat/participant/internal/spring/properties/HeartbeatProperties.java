package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;

/**
 * The heartbeats of the transactions that this service begins.
 *
 * @param heartbeatTimeout Time without a heartbeat after which the coordinators abort a transaction that this service began, so
 *     that its callees' rows and its locks are freed if the service is killed, frozen or cut off. From 3s to 1d, or off.
 */
@ConfigurationProperties("concordat")
public record HeartbeatProperties(@DefaultValue("5s") String heartbeatTimeout) {

    /** YAML reads an unquoted {@code off} as {@code false}. */
    private static final Set<String> OFF = Set.of("off", "false", "0", "0s");

    public static HeartbeatProperties read(Environment environment) {
        return Binder.get(environment).bindOrCreate("concordat", HeartbeatProperties.class);
    }

    /** Reads the property; empty if heartbeats are off. */
    public static Optional<Duration> timeout(Environment environment) {
        return Optional.of(read(environment).heartbeatTimeout())
                .map(String::strip)
                .filter(text -> !OFF.contains(text.toLowerCase(Locale.ROOT)))
                .map(HeartbeatProperties::parse);
    }

    private static Duration parse(String text) {
        if (text.matches("[+-]?[0-9]+")) {
            throw invalid(text, "it has no unit");
        }
        Duration timeout;
        try {
            timeout = DurationStyle.detectAndParse(text);
        } catch (IllegalArgumentException e) {
            throw invalid(text, "it is not a duration");
        }
        if (!HeartbeatTerms.isValidTimeout(timeout)) {
            throw invalid(
                    text,
                    timeout.compareTo(HeartbeatTerms.MIN_TIMEOUT) < 0
                            ? "less than 3s would abort healthy transactions"
                            : "it is longer than a day");
        }
        return timeout;
    }

    private static InvalidSettingException invalid(String text, String reason) {
        return new InvalidSettingException(
                HeartbeatTerms.PROPERTY + " is '" + text + "': " + reason + ".",
                "Set it to a duration from 3s to 1d, such as 5s, or to off to rely on concordat.timeout alone.");
    }
}
