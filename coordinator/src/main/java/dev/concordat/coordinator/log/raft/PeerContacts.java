package dev.concordat.coordinator.log.raft;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks which other members respond to this node, whatever its role. It informs operators and the choice of a
 * {@link Successor}, and safety does not depend on it.
 * Times are monotonic milliseconds. Thread-safe.
 */
final class PeerContacts {

    /** A shorter silence can be a garbage collection or one lost query. */
    static final long DOWN_AFTER_MILLIS = 3_000;

    /**
     * The last query's result.
     *
     * @param since the last response, or the first failure if there was never one
     * @param upSince the first response after the last failure
     */
    private record Contact(long since, long upSince, boolean hasResponded, boolean failing) {}

    private final Map<String, Contact> contacts = new HashMap<>();

    synchronized void recordResponse(String node, long now) {
        contacts.merge(
                node,
                new Contact(now, now, true, false),
                (old, first) -> old.failing() ? first : new Contact(now, old.upSince(), true, false));
    }

    synchronized void recordFailure(String node, long now) {
        contacts.merge(
                node,
                new Contact(now, now, false, true),
                (old, unused) -> new Contact(old.since(), old.upSince(), old.hasResponded(), true));
    }

    /** Forgets the nodes that have left the cluster. */
    synchronized void retain(Collection<String> members) {
        contacts.keySet().retainAll(members);
    }

    /**
     * Returns how long the node has responded to every query. A restart ends the stream of queries, so at least one fails
     * however short it is.
     */
    synchronized Duration uptime(String node, long now) {
        return Optional.ofNullable(contacts.get(node))
                .filter(contact -> !contact.failing())
                .map(contact -> Duration.ofMillis(now - contact.upSince()))
                .orElse(Duration.ZERO);
    }

    /** Returns how long the node has been silent, if it is down. That takes a failed query, so a pause of this node is not enough. */
    synchronized Optional<Duration> silence(String node, long now) {
        return Optional.ofNullable(contacts.get(node))
                .filter(contact ->
                        contact.failing() && (!contact.hasResponded() || now - contact.since() >= DOWN_AFTER_MILLIS))
                .map(contact -> Duration.ofMillis(now - contact.since()));
    }
}
