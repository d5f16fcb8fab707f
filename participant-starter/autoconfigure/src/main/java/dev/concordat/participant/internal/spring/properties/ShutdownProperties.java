package dev.concordat.participant.internal.spring.properties;

import java.time.Duration;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Reads how long a graceful shutdown waits for conversations and listeners. */
public final class ShutdownProperties {

    private static final Duration BOOT_DEFAULT = Duration.ofSeconds(30);

    private ShutdownProperties() {}

    /** Returns how long Spring Boot waits for requests, if conversations get that time too. */
    public static Optional<Duration> requestTimeout(Environment environment) {
        return Binder.get(environment)
                        .bind("concordat.participant.drain", Duration.class)
                        .isBound()
                ? Optional.empty()
                : gracefulTimeout(environment);
    }

    /** Returns how long Spring Boot waits for requests; empty if the shutdown is immediate. */
    public static Optional<Duration> gracefulTimeout(Environment environment) {
        Binder binder = Binder.get(environment);
        return "immediate"
                        .equalsIgnoreCase(
                                binder.bind("server.shutdown", String.class).orElse(null))
                ? Optional.empty()
                : Optional.of(binder.bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                        .orElseGet(() -> BOOT_DEFAULT));
    }
}
