package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.internal.OpenReport;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Queries the coordinators' list of participants, and reports an instance's open transactions. */
public final class ParticipantDirectory {

    private static final int OK = 200;

    private final CoordinatorTransport transport;

    /**
     * A running instance.
     *
     * @param url empty if it has no web server
     * @param channel its poll channel, which differs for each process
     * @param expiresAt the end of its lease, which changes with each renewal
     */
    public record Registration(String instance, String url, String channel, String expiresAt) {

        /** Identifies the web server of one process. */
        public record Address(String url, String channel) {}

        public Address address() {
            return new Address(url, channel);
        }
    }

    ParticipantDirectory(CoordinatorTransport transport) {
        this.transport = transport;
    }

    /** Returns the URLs of a participant's running instances by name; empty if no coordinator responds. */
    public Map<String, String> instances(ParticipantName participant, Duration budget) {
        return findParticipant(participant, budget)
                .map(ParticipantDirectory::instances)
                .orElseGet(Map::of);
    }

    /** Returns a participant's running instances; empty if no coordinator responds. */
    public List<Registration> registrations(ParticipantName participant, Duration budget) {
        return findParticipant(participant, budget)
                .map(ParticipantDirectory::registrations)
                .orElseGet(List::of);
    }

    /** Sends the report to every node, because each has its own console. */
    public void report(OpenReport report) {
        transport.broadcast(OpenReport.PATH, Json.wire().write(report), Duration.ofSeconds(1), _ -> {});
    }

    /**
     * Returns the outstanding work of a participant; empty if no coordinator responds, or none knows the participant.
     */
    public Optional<ParticipantBacklog> backlog(ParticipantName participant, Duration budget) {
        return findParticipant(participant, budget)
                .map(entry -> new ParticipantBacklog(
                        entry.path("inDoubt").asInt(0), instances(entry).keySet()));
    }

    private Optional<JsonValue> findParticipant(ParticipantName participant, Duration budget) {
        return transport.send("GET", "/v1/participants", null, budget) instanceof RequestResult.Responded response
                        && response.status() == OK
                ? ResponseBodies.tree(response.body())
                        .path("participants")
                        .valueStream()
                        .filter(entry -> entry.path("participant").asString("").equals(participant.value()))
                        .findFirst()
                : Optional.empty();
    }

    private static Map<String, String> instances(JsonValue participant) {
        Map<String, String> found = new LinkedHashMap<>();
        registrations(participant).forEach(each -> found.put(each.instance(), each.url()));
        return found;
    }

    private static List<Registration> registrations(JsonValue participant) {
        return participant
                .path("instances")
                .valueStream()
                .filter(instance -> instance.path("up").asBoolean(false))
                .map(instance -> new Registration(
                        instance.path("instance").asString(""),
                        instance.path("url").asString(""),
                        instance.path("channel").asString(""),
                        instance.path("expiresAt").asString("")))
                .toList();
    }
}
