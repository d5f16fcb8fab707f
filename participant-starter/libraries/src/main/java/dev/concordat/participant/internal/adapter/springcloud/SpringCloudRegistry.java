package dev.concordat.participant.internal.adapter.springcloud;

import dev.concordat.participant.internal.coordinator.discovery.ServiceRegistry;
import dev.concordat.protocol.internal.discovery.ServiceEntry;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Reads services through the application's {@link DiscoveryClient}. */
public final class SpringCloudRegistry implements ServiceRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(SpringCloudRegistry.class);

    private final ObjectProvider<DiscoveryClient> provider;
    private volatile List<DiscoveryClient> clients = List.of();

    private SpringCloudRegistry(ObjectProvider<DiscoveryClient> provider) {
        this.provider = provider;
    }

    /**
     * Creates the application's client now, on the starting thread, because startup recovery needs it before the context
     * would create it. Returns null if the application has none.
     */
    public static @Nullable ServiceRegistry of(BeanFactory beans) {
        SpringCloudRegistry registry = new SpringCloudRegistry(beans.getBeanProvider(DiscoveryClient.class));
        try {
            return registry.clients().isEmpty() ? null : registry;
        } catch (BeansException e) {
            LOG.debug("The DiscoveryClient cannot be created yet, for example because it needs a DataSource", e);
            return registry;
        }
    }

    private List<DiscoveryClient> clients() {
        List<DiscoveryClient> known = clients;
        if (known.isEmpty()) {
            DiscoveryClient primary = provider.getIfUnique();
            known = primary == null ? provider.orderedStream().toList() : List.of(primary);
            clients = known;
        }
        return known;
    }

    @Override
    public List<ServiceEntry> entries(String service) {
        for (DiscoveryClient client : clients()) {
            List<ServiceInstance> instances = client.getInstances(service);
            if (!instances.isEmpty()) {
                return instances.stream()
                        .flatMap(instance -> entry(instance).stream())
                        .toList();
            }
        }
        return List.of();
    }

    private static Optional<ServiceEntry> entry(ServiceInstance instance) {
        Map<String, String> metadata = new HashMap<>(Objects.requireNonNullElse(instance.getMetadata(), Map.of()));
        metadata.values().removeIf(Objects::isNull);
        try {
            URI url = new URI(
                    instance.isSecure() ? "https" : "http",
                    null,
                    instance.getHost(),
                    instance.getPort(),
                    metadata.get(ServiceEntry.PATH),
                    null,
                    null);
            return Optional.of(new ServiceEntry(
                    Objects.requireNonNullElse(instance.getInstanceId(), url.toString()), url, metadata));
        } catch (URISyntaxException e) {
            LOG.debug("Ignoring a registry entry with a malformed address", e);
            return Optional.empty();
        }
    }
}
