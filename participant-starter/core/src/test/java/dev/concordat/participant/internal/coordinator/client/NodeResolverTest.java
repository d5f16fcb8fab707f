package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeResolverTest {

    private static final String HOST = "concordat-0.test";

    private final List<String> lookups = new ArrayList<>();
    private long now;
    private boolean caseSensitive;
    private final NodeResolver resolver = new NodeResolver(this::lookUp, () -> now);

    @Test
    void usesTheConfiguredSpellingExceptAfterAFailure() throws UnknownHostException {
        resolver.resolve(HOST);
        resolver.expire();
        resolver.resolve(HOST);
        now += NodeResolver.CACHE_TIME.toNanos();
        resolver.resolve(HOST);

        assertThat(lookups).containsExactly(HOST, "Concordat-0.test", HOST);
    }

    @Test
    void repeatsNoSpellingWhileTheJvmCachesIt() throws UnknownHostException {
        for (; now <= NodeResolver.CACHE_TIME.toNanos(); now += NodeResolver.MIN_AGE.toNanos()) {
            resolver.expire();
            resolver.resolve(HOST);
        }

        assertThat(lookups).doesNotHaveDuplicates().allMatch(HOST::equalsIgnoreCase);
    }

    @Test
    void failuresInQuickSuccessionShareOneLookup() throws UnknownHostException {
        resolver.expire();
        resolver.resolve(HOST);
        now += NodeResolver.MIN_AGE.toNanos() - 1;
        resolver.expire();
        resolver.resolve(HOST);

        assertThat(lookups).containsOnly("Concordat-0.test");
    }

    @Test
    void fallsBackToTheConfiguredSpelling() throws UnknownHostException {
        caseSensitive = true;
        resolver.expire();

        assertThat(resolver.resolve(HOST)).containsExactly(InetAddress.getLoopbackAddress());
    }

    @Test
    void jvmLooksUpAnotherSpellingAgain() throws UnknownHostException {
        NodeResolver real = new NodeResolver(InetAddress::getAllByName, () -> now);
        InetAddress cached = real.resolve("localhost")[0];
        real.expire();

        // A lookup returns an object of its own, and the cache returns the one that it holds.
        assertThat(real.resolve("localhost")[0]).isEqualTo(cached).isNotSameAs(cached);
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        lookups.add(host);
        if (caseSensitive && !host.equals(HOST)) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {InetAddress.getLoopbackAddress()};
    }
}
