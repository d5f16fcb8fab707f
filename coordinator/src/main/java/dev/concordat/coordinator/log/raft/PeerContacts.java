package dev.concordat.coordinator.log.raft;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks which other members respond to this node, whatever its role. It only informs operators, and no decision depends on it.
 * Times are monotonic milliseconds. Thread-safe.
 */
final class PeerContacts {

    /** A shorter silence can be a garbage collection or one lost query. */
    static final long DOWN_AFTER_MILLIS = 3_000;

    /** The last query's result. {@code since} is the last response, or the first failure if there was never one. */
    private record Contact(long since, boolean hasResponded, boolean failing) {}

    private final Map<String, Contact> contacts = new HashMap<>();

    synchronized void recordResponse(String node, long now) {
        contacts.put(node, new Contact(now, true, false));
    }

    synchronized void recordFailure(String node, long now) {
        contacts.merge(
                node,
                new Contact(now, false, true),
                (old, unused) -> new Contact(old.since(), old.hasResponded(), true));
    }

    /** Forgets the nodes that have left the cluster. */
    synchronized void retain(Collection<String> members) {
        contacts.keySet().retainAll(members);
    }

    /** Returns how long the node has been silent, if it is down. That takes a failed query, so a pause of this node is not enough. */
    synchronized Optional<Duration> silence(String node, long now) {
        return Optional.ofNullable(contacts.get(node))
                .filter(contact ->
                        contact.failing() && (!contact.hasResponded() || now - contact.since() >= DOWN_AFTER_MILLIS))
                .map(contact -> Duration.ofMillis(now - contact.since()));
    }
}
