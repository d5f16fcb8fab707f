package dev.concordat.participant.internal.adapter.springcloud;

import dev.concordat.participant.internal.coordinator.discovery.EtcdRegistry;
import dev.concordat.participant.internal.support.OwnRequests;
import java.util.List;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** A Spring Cloud {@link DiscoveryClient} for etcd. */
public final class EtcdDiscoveryClient implements DiscoveryClient {

    private final EtcdRegistry registry;

    /** Creates a client that reads etcd on every call. */
    public EtcdDiscoveryClient(EtcdRegistry registry) {
        this.registry = registry;
    }

    @Override
    public String description() {
        return "etcd";
    }

    @Override
    public List<ServiceInstance> getInstances(String service) {
        try (OwnRequests own = OwnRequests.begin()) {
            return registry.entries(service).stream()
                    .<ServiceInstance>map(entry -> new DefaultServiceInstance(
                            entry.id(), service, entry.url().getHost(), entry.port(), entry.secure(), entry.metadata()))
                    .toList();
        }
    }

    @Override
    public List<String> getServices() {
        try (OwnRequests own = OwnRequests.begin()) {
            return registry.services();
        }
    }
}
