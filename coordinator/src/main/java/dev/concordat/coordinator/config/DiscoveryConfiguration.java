package dev.concordat.coordinator.config;

import dev.concordat.coordinator.cluster.NodeAddress;
import dev.concordat.coordinator.discovery.Registrar;
import dev.concordat.coordinator.discovery.Registration;
import dev.concordat.protocol.internal.discovery.AddressRange;
import dev.concordat.protocol.internal.discovery.ServiceEntry;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Registers the node in a service registry, if one is configured. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(DiscoveryProperties.class)
class DiscoveryConfiguration {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    @Bean
    @Nullable
    Registration registration(
            DiscoveryProperties properties,
            SslBundles bundles,
            NodeSettings settings,
            NodeAddress address,
            ObjectProvider<HealthEndpoint> health,
            Environment environment) {
        Registrar registrar = new Registrars(properties, bundles).create();
        if (registrar == null) {
            return null;
        }
        String host = URI.create(address.urlAt(1)).getHost();
        InetAddress literal = host == null ? null : AddressRange.literal(host);
        if (host == null || (literal != null && literal.isAnyLocalAddress())) {
            throw new InvalidConfigurationException(
                    "concordat.url",
                    "the node would register as " + address.host() + ", which services cannot connect to",
                    "Set it to http://host:port, as clients reach this node");
        }
        HealthEndpoint endpoint = health.getObject();
        return new Registration(
                registrar,
                () -> entry(
                        properties,
                        settings,
                        address.urlAt(environment.getRequiredProperty("local.server.port", Integer.class))),
                () -> isUp(endpoint.healthForPath("readiness")),
                INTERVAL);
    }

    private static boolean isUp(@Nullable HealthDescriptor health) {
        return health != null && Status.UP.equals(health.getStatus());
    }

    private static ServiceEntry entry(DiscoveryProperties properties, NodeSettings settings, String nodeUrl) {
        URI url = URI.create(nodeUrl.replaceFirst("/$", ""));
        Map<String, String> metadata = new HashMap<>(properties.metadata());
        metadata.put(ServiceEntry.CLUSTER, settings.cluster());
        if (!url.getPath().isEmpty()) {
            metadata.put(ServiceEntry.PATH, url.getPath());
        }
        return new ServiceEntry(settings.cluster() + "." + settings.node(), url, metadata);
    }
}
