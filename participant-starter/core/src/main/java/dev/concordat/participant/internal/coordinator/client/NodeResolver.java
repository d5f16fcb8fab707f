package dev.concordat.participant.internal.coordinator.client;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Resolves the coordinators' names, and bypasses the JVM's DNS cache after a connection has failed. Otherwise a rolling
 * restart at new addresses would leave no reachable node for up to 30 s.
 *
 * <p>The cache belongs to the application, and Java cannot evict a name. But it stores each spelling separately, while
 * DNS ignores case, so a lookup with other capitals gets the current record. A name with few letters runs out of
 * spellings, and then waits for the cache. Thread-safe.
 */
final class NodeResolver implements NodeLookup.Resolver {

    /** Limits the DNS queries while no node is reachable. */
    static final Duration MIN_AGE = Duration.ofMillis(500);

    /** The JVM's default, after which the configured spelling is current again. */
    static final Duration CACHE_TIME = Duration.ofSeconds(30);

    /** A spelling is repeated only after {@link #CACHE_TIME}. */
    private static final int SPELLINGS = 64;

    private final NodeLookup.Resolver jvm;
    private final LongSupplier nanos;
    private int spelling;
    private long expiredAt;

    NodeResolver(NodeLookup.Resolver jvm, LongSupplier nanos) {
        this.jvm = jvm;
        this.nanos = nanos;
        this.expiredAt = nanos.getAsLong() - CACHE_TIME.toNanos();
    }

    /** Makes the next lookup of every name a fresh one. The other nodes may have moved while they were not in use. */
    synchronized void expire() {
        long now = nanos.getAsLong();
        if (now - expiredAt >= MIN_AGE.toNanos()) {
            expiredAt = now;
            spelling = (spelling + 1) % SPELLINGS;
        }
    }

    @Override
    public InetAddress[] resolve(String host) throws UnknownHostException {
        String respelled = host.contains(":") ? host : respell(host, currentSpelling());
        try {
            return jvm.resolve(respelled);
        } catch (UnknownHostException unknown) {
            if (respelled.equals(host)) {
                throw unknown;
            }
            // DNS may be down, or the name may be in a hosts file that musl reads case-sensitively.
            return jvm.resolve(host);
        }
    }

    private synchronized int currentSpelling() {
        return nanos.getAsLong() - expiredAt < CACHE_TIME.toNanos() ? spelling : 0;
    }

    /** Inverts the case of each letter whose bit is set. */
    private static String respell(String host, int bits) {
        StringBuilder name = new StringBuilder();
        int remaining = bits;
        for (int i = 0; i < host.length(); i++) {
            char character = host.charAt(i);
            char inverted = Character.isUpperCase(character)
                    ? Character.toLowerCase(character)
                    : Character.toUpperCase(character);
            name.append((remaining & 1) == 0 ? character : inverted);
            if (inverted != character) {
                remaining >>= 1;
            }
        }
        return name.toString();
    }
}
