package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.ClusterClient;
import dev.concordat.coordinator.cli.client.CoordinatorUrls;
import dev.concordat.coordinator.cli.client.ProbeResponse;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Queries every node for its status, at its URL from the command line or else at the one that the cluster reports. A
 * node that does not respond is included in the result.
 */
final class ClusterSurvey {

    private static final String CLUSTER = "v1/cluster";
    private static final int OK = 200;
    private static final int MAX_CONCURRENCY = 64;
    private static final Pattern DISK_FREE =
            Pattern.compile("(?m)^concordat_disk_free(?:_bytes)?(?:\\{[^}]*})? (\\S+)$");

    private final ClusterClient clusterClient;
    private final boolean detailed;

    private ClusterSurvey(ClusterClient clusterClient, boolean detailed) {
        this.clusterClient = clusterClient;
        this.detailed = detailed;
    }

    /**
     * Surveys the cluster.
     *
     * @param detailed whether to also check disks, versions and authentication
     * @throws ClientFailure if no node returns the cluster's status
     */
    static ClusterReading of(ClusterClient clusterClient, boolean detailed) {
        return new ClusterSurvey(clusterClient, detailed).read();
    }

    private ClusterReading read() {
        SortedMap<String, URI> urlsByNode = new TreeMap<>();
        List<JsonNode> views = new ArrayList<>();
        List<URI> urls = clusterClient.urls();
        List<Optional<JsonNode>> responses = urls.stream()
                .gather(Gatherers.mapConcurrent(MAX_CONCURRENCY, this::view))
                .toList();
        for (int i = 0; i < urls.size(); i++) {
            JsonNode view = responses.get(i).orElse(null);
            if (view != null) {
                urlsByNode.put(view.path("node").asString(""), urls.get(i));
                views.add(view);
            }
        }
        if (views.isEmpty()) {
            views.add(clusterClient.get(CLUSTER, "members").body());
        }
        JsonNode preferredView = preferredView(views);
        Levels levels = detailed ? levels(urlsByNode.values()) : Levels.UNKNOWN;
        List<NodeReading> nodes = preferredView
                .path("members")
                .valueStream()
                .gather(Gatherers.mapConcurrent(MAX_CONCURRENCY, member -> node(member, urlsByNode.get(name(member)))))
                .toList();
        return new ClusterReading(
                leader(preferredView),
                preferredView.path("term").asLong(0),
                nodes,
                failureTolerance(nodes, preferredView),
                instant(preferredView, "lostUntil"),
                levels.active(),
                levels.builds());
    }

    /** A voter counts if it responds both to this command and to the node that gave the view. */
    private static int failureTolerance(List<NodeReading> nodes, JsonNode view) {
        List<NodeReading> voters =
                nodes.stream().filter(node -> !node.role().equals("standby")).toList();
        long up = voters.stream()
                .filter(node -> node.responded() && !isDown(node.node(), view))
                .count();
        return (int) up - (voters.size() / 2 + 1);
    }

    /** Ignores a leader that is down, because a standby keeps naming the last one. */
    private static @Nullable String leader(JsonNode view) {
        String leader = text(view, "leader");
        return leader == null || isDown(leader, view) ? null : leader;
    }

    private static boolean isDown(String node, JsonNode view) {
        return view.path("members")
                .valueStream()
                .anyMatch(member ->
                        name(member).equals(node) && !member.path("up").asBoolean(true));
    }

    /** Prefers the leader's view, because only the leader knows when the other nodes last responded. */
    private JsonNode preferredView(List<JsonNode> views) {
        JsonNode fallback =
                views.stream().filter(view -> leader(view) != null).findFirst().orElse(views.getFirst());
        String leader = leader(fallback);
        for (JsonNode view : views) {
            if (view.path("node").asString("").equals(leader)) {
                return view;
            }
        }
        return fallback.path("members")
                .valueStream()
                .filter(member -> name(member).equals(leader))
                .findFirst()
                .map(member -> url(member))
                .flatMap(this::view)
                .orElse(fallback);
    }

    private Optional<JsonNode> view(URI url) {
        return clusterClient
                .tryProbe(url, CLUSTER)
                .filter(response -> response.status() == OK)
                .map(ProbeResponse::json)
                .filter(view -> view.has("members"));
    }

    private NodeReading node(JsonNode member, @Nullable URI configuredUrl) {
        URI url = configuredUrl == null ? url(member) : configuredUrl;
        String displayUrl = url == null ? null : url.toString().replaceAll("/$", "");
        Instant contact = instant(member, "lastContactAt");
        String role = member.path("role").asString("");
        if (url == null) {
            String reason = "it has not announced its URL yet";
            return new NodeReading(name(member), role, null, contact, reason, null, null, null, null, false);
        }
        try {
            ProbeResponse health = clusterClient.probe(url, "actuator/health");
            JsonNode log = health.json().path("components").path("log").path("details");
            return new NodeReading(
                    name(member),
                    role,
                    displayUrl,
                    contact,
                    null,
                    text(log, "condition"),
                    text(log, "detail"),
                    health.clockOffset(),
                    detailed ? diskFree(url) : null,
                    detailed && clusterClient.allowsAnonymous(url));
        } catch (IOException unreachable) {
            String reason = ClusterClient.describeFailure(unreachable);
            return new NodeReading(name(member), role, displayUrl, contact, reason, null, null, null, null, false);
        }
    }

    private @Nullable Long diskFree(URI url) throws IOException {
        Matcher line = DISK_FREE.matcher(
                clusterClient.probe(url, "actuator/prometheus").text());
        return line.find() ? (long) Double.parseDouble(line.group(1)) : null;
    }

    /** The feature level and the versions of all nodes, as reported by one node. */
    private record Levels(int active, Map<String, ClusterReading.Build> builds) {
        static final Levels UNKNOWN = new Levels(0, Map.of());
    }

    private Levels levels(Iterable<URI> urls) {
        for (URI url : urls) {
            try {
                JsonNode info = clusterClient.probe(url, "actuator/info").json();
                SortedMap<String, ClusterReading.Build> builds = new TreeMap<>();
                info.path("nodes")
                        .properties()
                        .forEach(node -> builds.put(
                                node.getKey(),
                                new ClusterReading.Build(
                                        node.getValue().path("build").asString(""),
                                        node.getValue().path("featureLevel").asInt(0))));
                return new Levels(info.path("featureLevel").path("active").asInt(0), builds);
            } catch (IOException unreachable) {
                // The next node has the same information.
            }
        }
        return Levels.UNKNOWN;
    }

    private static String name(JsonNode member) {
        return member.path("node").asString("");
    }

    private static @Nullable URI url(JsonNode member) {
        try {
            return CoordinatorUrls.parse(member.path("url").asString("")).getFirst();
        } catch (ClientFailure e) {
            return null;
        }
    }

    private static @Nullable String text(JsonNode node, String field) {
        return node.has(field) ? node.path(field).asString("") : null;
    }

    private static @Nullable Instant instant(JsonNode node, String field) {
        return node.has(field) ? Instant.parse(node.path(field).asString("")) : null;
    }
}
