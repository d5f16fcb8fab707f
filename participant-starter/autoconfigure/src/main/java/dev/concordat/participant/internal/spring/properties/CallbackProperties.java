package dev.concordat.participant.internal.spring.properties;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Execution of the application's listeners and callbacks after the outcome of a global transaction.
 *
 * @param threads Threads that run after-commit listeners.
 * @param queue Number of transactions whose listeners wait for a thread at which work with further listeners is
 *     refused as overload.
 * @param kept Time after a transaction's deadline at which listeners are dropped if the coordinators do not know its outcome.
 * @param shutdownPatience Maximum time that a shutdown waits for listeners. Defaults to
 *     spring.lifecycle.timeout-per-shutdown-phase, or to 5s if server.shutdown is immediate.
 */
@ConfigurationProperties("concordat.callbacks")
public record CallbackProperties(
        @DefaultValue("4") int threads,
        @DefaultValue("1000") int queue,
        @DefaultValue("1h") Duration kept,
        @Nullable Duration shutdownPatience) {}
