package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.Defaults;
import java.time.Duration;
import java.util.Optional;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * How long a graceful shutdown waits for conversations.
 *
 * @param gracefulShutdown Whether a shutdown waits for running calls and open conversations as long as Spring Boot waits for
 *     requests, which is spring.lifecycle.timeout-per-shutdown-phase. Has no effect if drain is set, or server.shutdown is
 *     immediate. True with concordat.defaults 2027-3.
 */
@ConfigurationProperties("concordat.participant")
public record ShutdownProperties(@DefaultValue("false") boolean gracefulShutdown) {

    private static final Duration BOOT_DEFAULT = Duration.ofSeconds(30);

    /** Returns how long Spring Boot waits for requests, if conversations get that time too. */
    public static Optional<Duration> requestTimeout(Environment environment) {
        boolean applies = Defaults.isSet(environment, "concordat.participant.graceful-shutdown")
                && Defaults.get(environment, "concordat.participant.drain", Duration.class)
                        .isEmpty()
                && Defaults.get(environment, "server.shutdown", String.class)
                        .filter("immediate"::equalsIgnoreCase)
                        .isEmpty();
        return applies
                ? Defaults.get(environment, "spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                        .or(() -> Optional.of(BOOT_DEFAULT))
                : Optional.empty();
    }
}
