package dev.concordat.coordinator.dispatch.http;

import dev.concordat.coordinator.security.AllowedUrls;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hc.client5.http.DnsResolver;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names and returns only allowed addresses, so that the client connects to exactly those that were
 * checked.
 */
final class AllowListDnsResolver implements DnsResolver {

    private final AllowedUrls allowed;
    private final DnsResolver delegate;

    AllowListDnsResolver(AllowedUrls allowed, DnsResolver delegate) {
        this.allowed = allowed;
        this.delegate = delegate;
    }

    @Override
    public InetAddress[] resolve(String host) throws UnknownHostException {
        List<InetAddress> permitted = new ArrayList<>();
        String refusal = null;
        for (InetAddress address : delegate.resolve(host)) {
            String reason = allowed.refusalOfAddress(host, address);
            if (reason == null) {
                permitted.add(address);
            } else {
                refusal = reason;
            }
        }
        if (permitted.isEmpty()) {
            throw new UnknownHostException(refusal == null ? host + " has no address" : refusal);
        }
        return permitted.toArray(InetAddress[]::new);
    }

    @Override
    public @Nullable String resolveCanonicalHostname(String host) {
        return host;
    }
}
