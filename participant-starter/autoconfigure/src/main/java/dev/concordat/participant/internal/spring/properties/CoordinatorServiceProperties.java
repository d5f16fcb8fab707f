package dev.concordat.participant.internal.spring.properties;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Discovery of the coordinators.
 *
 * @param service Name of the coordinators in the service registry. Its instances are used in addition to urls.
 * @param allowedHosts Hosts that registry entries may name, as host, host:port, *.suffix or a CIDR range. Defaults to any
 *     HTTPS host if ssl-bundle has a trust store, and otherwise to loopback.
 */
@ConfigurationProperties("concordat.coordinator")
public record CoordinatorServiceProperties(
        @Nullable String service, @DefaultValue List<String> allowedHosts) {

    public boolean isSet() {
        return service != null && !service.isBlank();
    }
}
