package dev.concordat.participant.internal.spring.properties;

import java.time.Duration;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Reads how long a graceful shutdown waits for conversations. */
public final class ShutdownProperties {

    private static final Duration BOOT_DEFAULT = Duration.ofSeconds(30);

    private ShutdownProperties() {}

    /** Returns how long Spring Boot waits for requests, if conversations get that time too. */
    public static Optional<Duration> requestTimeout(Environment environment) {
        Binder binder = Binder.get(environment);
        boolean applies =
                !binder.bind("concordat.participant.drain", Duration.class).isBound()
                        && !"immediate"
                                .equalsIgnoreCase(binder.bind("server.shutdown", String.class)
                                        .orElse(null));
        return applies
                ? Optional.of(binder.bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                        .orElseGet(() -> BOOT_DEFAULT))
                : Optional.empty();
    }
}
