package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.support.OwnRequests;
import dev.concordat.protocol.internal.discovery.AddressRange;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the current nodes in a registry and in DNS, and keeps the last good result of each. Blocks. Not thread-safe. */
final class NodeLookup {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLookup.class);

    private final NodeSource source;
    private final Resolver dns;
    private List<URI> registered = List.of();
    private Map<URI, List<Endpoint>> resolved = Map.of();
    private boolean failing;

    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    NodeLookup(NodeSource source, Resolver dns) {
        this.source = source;
        this.dns = dns;
    }

    /** Whether the result can ever differ from the configured URLs. */
    boolean isDynamic() {
        return source.registry() != null || source.urls().stream().anyMatch(NodeLookup::hasHostName);
    }

    List<Endpoint> find() {
        Map<URI, List<Endpoint>> found = new LinkedHashMap<>();
        try (OwnRequests own = OwnRequests.begin()) {
            readRegistry();
            Stream.concat(source.urls().stream(), registered.stream())
                    .forEach(url -> found.computeIfAbsent(url, this::resolve));
        }
        resolved = found;
        return found.values().stream().flatMap(List::stream).distinct().toList();
    }

    private void readRegistry() {
        Supplier<List<URI>> registry = source.registry();
        if (registry == null) {
            return;
        }
        String problem = "no usable instance is registered";
        try {
            List<URI> urls = registry.get();
            if (!urls.isEmpty()) {
                registered = urls;
                failing = false;
                return;
            }
        } catch (RuntimeException e) {
            problem = e.toString();
        }
        if (!failing) {
            failing = true;
            LOG.warn(
                    "Could not find coordinators in the registry, keeping the last list, source={}, last={}, problem={}",
                    source.origin(),
                    registered,
                    problem);
        }
    }

    private List<Endpoint> resolve(URI url) {
        Endpoint hostEndpoint = Endpoint.of(url);
        if (!hasHostName(url) || isProxied(url)) {
            return List.of(hostEndpoint);
        }
        try {
            return perAddress(hostEndpoint, dns.resolve(url.getHost()));
        } catch (UnknownHostException e) {
            LOG.debug("Could not resolve the name of a coordinator, url={}", url, e);
            return resolved.getOrDefault(url, List.of(hostEndpoint));
        }
    }

    /** Uses only the JVM's preferred address family, so that a dual-stack host is one node. */
    private static List<Endpoint> perAddress(Endpoint hostEndpoint, InetAddress[] addresses) {
        List<Endpoint> nodes = Stream.of(addresses)
                .filter(address -> address.getAddress().length == addresses[0].getAddress().length)
                .sorted(Comparator.comparing(InetAddress::getHostAddress))
                .map(address -> new Endpoint(hostEndpoint.url(), address))
                .toList();
        return nodes.size() < 2 ? List.of(hostEndpoint) : nodes;
    }

    private static boolean hasHostName(URI url) {
        return url.getHost() != null && AddressRange.literal(url.getHost()) == null;
    }

    private static boolean isProxied(URI url) {
        ProxySelector proxies = ProxySelector.getDefault();
        return proxies != null && proxies.select(url).stream().anyMatch(proxy -> proxy.type() != Proxy.Type.DIRECT);
    }
}
