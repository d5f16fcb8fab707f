package dev.concordat.participant.internal.spring.properties;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of idempotency keys.
 *
 * @param retention Age at which a key is purged, after which a repeated call runs again; off or 0 keeps all keys.
 * @param maxWait Maximum time that a repeated call waits for the outcome of the first. Its transaction's timeout always applies.
 * @param dataSource Name of the DataSource bean that stores the keys. Defaults to the only or primary one.
 */
@ConfigurationProperties("concordat.idempotency")
public record IdempotencyProperties(
        @DefaultValue("7d") String retention,
        @Nullable Duration maxWait,
        @Nullable String dataSource) {

    /** Returns the retention; empty if purging is switched off. */
    public Optional<Duration> retentionPeriod() {
        return new Retention("concordat.idempotency.retention", retention).parse();
    }
}
