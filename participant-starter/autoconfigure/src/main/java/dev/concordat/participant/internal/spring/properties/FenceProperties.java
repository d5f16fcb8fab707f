package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.time.Duration;
import java.util.Optional;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Purging of the fence table.
 *
 * @param fenceRetention minimum age at which a fence row is purged, provided that the coordinators have forgotten its
 *     transaction; off or 0 keeps all rows
 */
@ConfigurationProperties("concordat.participant")
public record FenceProperties(@DefaultValue("7d") String fenceRetention) {

    /**
     * The retention; empty if purging is switched off.
     *
     * @throws InvalidSettingException if the value is neither
     */
    public Optional<Duration> retention() {
        return new Retention("concordat.participant.fence-retention", fenceRetention).parse();
    }
}
