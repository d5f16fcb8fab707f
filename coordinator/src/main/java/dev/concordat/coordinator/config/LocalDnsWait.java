package dev.concordat.coordinator.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until the name on which a node listens resolves to an address of this machine. The DNS record of a new pod or
 * machine is often missing, or still has the previous address, for the first seconds.
 */
final class LocalDnsWait {

    /** Longer than the DNS server of Kubernetes caches a record, which is 30 s. */
    static final Duration TIMEOUT = Duration.ofSeconds(40);

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Logger LOGGER = LoggerFactory.getLogger(LocalDnsWait.class);

    private final Predicate<String> isLocal;
    private final Sleeper sleeper;

    LocalDnsWait(Predicate<String> isLocal, Sleeper sleeper) {
        this.isLocal = isLocal;
        this.sleeper = sleeper;
    }

    /** Pauses the calling thread. */
    interface Sleeper {
        void sleep(Duration time) throws InterruptedException;
    }

    static LocalDnsWait system() {
        return new LocalDnsWait(LocalDnsWait::canBind, Thread::sleep);
    }

    /**
     * Returns immediately for an IP address.
     *
     * @throws InvalidConfigurationException if the name is still not this machine's after {@link #TIMEOUT}
     */
    void await(String host) {
        if (isLiteral(host) || isLocal.test(host)) {
            return;
        }
        LOGGER.atWarn()
                .addKeyValue("host", host)
                .addKeyValue("timeout", TIMEOUT)
                .log("The host of concordat.raft.address does not resolve to this machine; waiting for DNS");
        try {
            for (long tries = TIMEOUT.dividedBy(INTERVAL); tries > 0; tries--) {
                sleeper.sleep(INTERVAL);
                if (isLocal.test(host)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new InvalidConfigurationException(
                "concordat.raft.address",
                "nothing can listen on " + host + ": the name did not resolve to an address of this machine within "
                        + TIMEOUT.toSeconds() + " s",
                "Correct the DNS record, or the name, in concordat.raft.members of every node too");
    }

    private static boolean isLiteral(String host) {
        try {
            var unused = InetAddress.ofLiteral(host);
            return true;
        } catch (IllegalArgumentException notLiteral) {
            return false;
        }
    }

    private static boolean canBind(String host) {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(host))) {
            return socket.isBound();
        } catch (IOException unknownOrForeign) {
            return false;
        }
    }
}
