package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.LeaseView;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The registered instances of the participants. Thread-safe. */
final class Leases {

    private static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    private final String cluster;
    private final boolean acceptsStubs;
    private final Map<String, Map<String, LeaseView>> participants = new ConcurrentHashMap<>();
    private final Map<String, Boolean> consentByChannel = new ConcurrentHashMap<>();

    Leases(String cluster, boolean acceptsStubs) {
        this.acceptsStubs = acceptsStubs;
        this.cluster = cluster;
    }

    LeaseView renew(ParticipantName participant, String instance, LeaseRequest request) {
        String channel = request.channel();
        if (channel == null) {
            throw Problem.invalid("The in-memory coordinator sends no callbacks. Register with a channel, and poll.");
        }
        LeaseView lease = new LeaseView(
                participant.value(),
                instance,
                Objects.requireNonNullElse(request.url(), ""),
                Instant.now().plus(Objects.requireNonNullElse(request.ttl(), DEFAULT_TTL)),
                cluster,
                null,
                null,
                channel);
        participants
                .computeIfAbsent(participant.value(), name -> new ConcurrentHashMap<>())
                .put(instance, lease);
        return lease;
    }

    void deregister(String participant, String instance) {
        Optional.ofNullable(participants.get(participant)).ifPresent(leases -> leases.remove(instance));
    }

    /** Returns every participant that has ever registered. */
    Set<String> participants() {
        return new TreeSet<>(participants.keySet());
    }

    boolean isStub(String participant) {
        return acceptsStubs && !participants.containsKey(participant);
    }

    List<LeaseView> live(String participant) {
        return participants.getOrDefault(participant, Map.of()).values().stream()
                .filter(lease -> lease.expiresAt().isAfter(Instant.now()))
                .toList();
    }

    /** Returns the channel of a running instance. */
    Optional<String> channel(String participant, @Nullable String instance) {
        return live(participant).stream()
                .filter(lease -> lease.instance().equals(instance))
                .map(LeaseView::channel)
                .findFirst();
    }

    boolean hasChannel(String participant, String channel) {
        return live(participant).stream().anyMatch(lease -> channel.equals(lease.channel()));
    }

    void recordPoll(String channel, boolean consents) {
        consentByChannel.put(channel, consents);
    }

    boolean hasPolled(String channel) {
        return consentByChannel.containsKey(channel);
    }

    /** Whether the instance consents to snapshots. */
    boolean consents(String channel) {
        return consentByChannel.getOrDefault(channel, false);
    }
}
