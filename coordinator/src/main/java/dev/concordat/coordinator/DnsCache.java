package dev.concordat.coordinator;

import java.security.Security;

/** Shortens the JVM's DNS cache, because nodes and participants can restart under their names at new addresses. */
final class DnsCache {

    private DnsCache() {}

    /** Must be called before the first lookup, when the JVM reads these properties. */
    static void shorten() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        // While lookups fail, the last address stays in use for as long as the JVM's default would have cached it.
        Security.setProperty("networkaddress.cache.stale.ttl", "30");
    }
}
