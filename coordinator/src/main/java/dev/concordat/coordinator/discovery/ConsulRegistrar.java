package dev.concordat.coordinator.discovery;

import dev.concordat.protocol.internal.discovery.RegistryHttp;
import dev.concordat.protocol.internal.discovery.ServiceEntry;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the entry at a Consul agent, with a TTL check. */
public final class ConsulRegistrar implements Registrar {

    /** The shortest time that Consul accepts. Until then, a dead node is listed as critical. */
    private static final String DEREGISTER_AFTER = "1m";

    private final RegistryHttp http;
    private final String service;
    private final Supplier<Map<String, String>> headers;
    private boolean registered;

    /**
     * Creates a registrar that connects on first use.
     *
     * @param token supplies the ACL token; null to send none
     */
    public ConsulRegistrar(RegistryHttp http, String service, @Nullable Supplier<String> token) {
        this.http = http;
        this.service = service;
        this.headers = () -> token == null ? Map.of() : Map.of("X-Consul-Token", token.get());
    }

    @Override
    public void ensureRegistered(ServiceEntry entry) throws IOException, InterruptedException {
        if (registered && renew(entry)) {
            return;
        }
        Map<String, String> metadata = new HashMap<>(entry.metadata());
        // Spring Cloud Consul takes the scheme from this key.
        metadata.put("secure", String.valueOf(entry.secure()));
        put(
                "service/register",
                Map.of(
                        "ID", id(entry),
                        "Name", service,
                        "Address", entry.url().getHost().replaceAll("[\\[\\]]", ""),
                        "Port", entry.port(),
                        "Meta", metadata,
                        "Check",
                                Map.of(
                                        "TTL",
                                        TTL.toSeconds() + "s",
                                        "Status",
                                        "passing",
                                        "DeregisterCriticalServiceAfter",
                                        DEREGISTER_AFTER)));
        registered = true;
    }

    /** Returns false if the agent does not know the check, which versions report with different statuses. */
    private boolean renew(ServiceEntry entry) throws IOException, InterruptedException {
        try {
            put("check/pass/service:" + id(entry), Map.of());
            return true;
        } catch (RegistryHttp.RejectedException unknown) {
            return false;
        }
    }

    @Override
    public void remove(ServiceEntry entry) throws IOException, InterruptedException {
        registered = false;
        put("service/deregister/" + id(entry), Map.of());
    }

    /** An id must be unique among all services of an agent. */
    private String id(ServiceEntry entry) {
        return service + "." + entry.id();
    }

    private void put(String path, Map<String, ?> body) throws IOException, InterruptedException {
        http.send("PUT", "/v1/agent/" + path, headers.get(), body);
    }
}
