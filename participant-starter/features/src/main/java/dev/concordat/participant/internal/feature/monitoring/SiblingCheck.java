package dev.concordat.participant.internal.feature.monitoring;

import dev.concordat.participant.internal.coordinator.client.ParticipantDirectory.Registration;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that this instance can forward calls to the other instances of its service. It connects to each newly registered one
 * until that succeeds once. One thread runs it.
 */
public final class SiblingCheck {

    private static final Logger LOG = LoggerFactory.getLogger(SiblingCheck.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    private final Identity identity;
    private final Supplier<List<Registration>> registrations;
    private final Set<Registration.Address> reached = new HashSet<>();

    /** When the lease of each was due to expire at the first failure. */
    private final Map<Registration.Address, String> failed = new HashMap<>();

    private volatile Map<String, String> unreachable = Map.of();

    /** {@code registrations} supplies the service's running instances; none if they are unknown or need no check. */
    public SiblingCheck(Identity identity, Supplier<List<Registration>> registrations) {
        this.identity = identity;
        this.registrations = registrations;
    }

    /** Returns the problem of each unreachable instance by its URL. Any thread may call this. */
    public Map<String, String> unreachable() {
        return unreachable;
    }

    void run() {
        List<Registration> all = registrations.get();
        // Without a URL, this instance has no web server and forwards nothing.
        if (all.stream().noneMatch(each -> isThisInstance(each) && !each.url().isEmpty())) {
            return;
        }
        // An instance with a configured name is registered twice.
        Map<Registration.Address, Registration> siblings = new HashMap<>();
        all.stream()
                .filter(each -> !isThisInstance(each) && !each.url().isEmpty())
                .forEach(each -> siblings.putIfAbsent(each.address(), each));
        reached.retainAll(siblings.keySet());
        failed.keySet().retainAll(siblings.keySet());
        siblings.keySet().removeAll(reached);
        Map<String, String> problems = new TreeMap<>();
        siblings.values().forEach(sibling -> check(sibling).ifPresent(problem -> problems.put(sibling.url(), problem)));
        unreachable = problems;
    }

    private boolean isThisInstance(Registration registration) {
        return List.of(identity.instance(), identity.incarnation()).contains(registration.instance());
    }

    private Optional<String> check(Registration sibling) {
        boolean warned = unreachable.containsKey(sibling.url());
        try {
            connect(sibling.url());
            reached.add(sibling.address());
            if (warned) {
                LOG.info(
                        "Reached another instance of this service, instance={}, url={}",
                        sibling.instance(),
                        sibling.url());
            }
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            // A killed instance stays registered for a while, but only a running one renews its lease.
            if (failed.computeIfAbsent(sibling.address(), first -> sibling.expiresAt())
                    .equals(sibling.expiresAt())) {
                return Optional.empty();
            }
            if (!warned) {
                LOG.warn(
                        "Cannot reach another instance of this service, so calls for the transactions that it holds fail here."
                                + " Allow the connection, or correct its concordat.participant.url, instance={}, url={}, problem={}",
                        sibling.instance(),
                        sibling.url(),
                        e.toString());
            }
            return Optional.of("instance " + sibling.instance() + ": " + e);
        }
    }

    private static void connect(String text) throws IOException {
        URL url = URI.create(text).toURL();
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    new InetSocketAddress(url.getHost(), url.getPort() < 0 ? url.getDefaultPort() : url.getPort()),
                    CONNECT_TIMEOUT_MILLIS);
        }
    }
}
