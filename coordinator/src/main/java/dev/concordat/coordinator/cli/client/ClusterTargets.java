package dev.concordat.coordinator.cli.client;

import dev.concordat.protocol.internal.ClusterIds;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Groups the nodes of the {@code --coordinator} options by cluster. Each option is {@code [ID=]URL[,URL…]}. */
public final class ClusterTargets {

    private static final Pattern NAMED = Pattern.compile("\\s*([A-Za-z0-9_-]{1,63})=(.*)");
    private static final long PROBE_SECONDS = 3;

    private ClusterTargets() {}

    /**
     * Parses the options without sending a request. All nodes without an id form one target.
     *
     * @throws ClientFailure if a URL is malformed
     */
    public static List<ClusterTarget> parse(List<String> options) {
        Map<String, List<URI>> byId = new LinkedHashMap<>();
        for (String option : options) {
            Matcher matcher = NAMED.matcher(option);
            boolean hasId = matcher.matches();
            byId.computeIfAbsent(hasId ? matcher.group(1) : "", id -> new ArrayList<>())
                    .addAll(CoordinatorUrls.parse(hasId ? matcher.group(2) : option));
        }
        return targets(byId);
    }

    public static List<URI> urls(List<ClusterTarget> targets) {
        return targets.stream()
                .flatMap(clusterTarget -> clusterTarget.urls().stream())
                .toList();
    }

    /** Like {@link #identify}, but sends no request for a single node without an id. */
    public static List<ClusterTarget> group(List<ClusterTarget> configured, @Nullable String token) {
        return urls(configured).size() < 2 && configured.stream().allMatch(clusterTarget -> clusterTarget.id() == null)
                ? configured
                : identify(configured, token);
    }

    /**
     * Groups the nodes by the cluster id that they report. A node that reports none belongs to the cluster that lists it as a member.
     * The rest belong to the only cluster, or else form a target without an id.
     *
     * @throws ClientFailure if a node contradicts the id that the user gave it
     */
    public static List<ClusterTarget> identify(List<ClusterTarget> configured, @Nullable String token) {
        Map<URI, JsonNode> views = read(urls(configured), token);
        Map<String, List<URI>> byId = new LinkedHashMap<>();
        for (ClusterTarget clusterTarget : configured) {
            for (URI url : clusterTarget.urls()) {
                byId.computeIfAbsent(idOf(url, clusterTarget.id(), views), id -> new ArrayList<>())
                        .add(url);
            }
        }
        if (configured.size() == 1 && byId.size() == 2 && byId.containsKey("")) {
            byId.remove("");
            return List.of(new ClusterTarget(
                    byId.keySet().iterator().next(), configured.getFirst().urls()));
        }
        return targets(byId);
    }

    private static String idOf(URI url, @Nullable String configuredId, Map<URI, JsonNode> views) {
        JsonNode nodeView = views.get(url);
        String reported = nodeView == null ? "" : id(nodeView);
        if (configuredId != null && !reported.isEmpty() && !configuredId.equals(reported)) {
            throw new ClientFailure(
                    url + " belongs to cluster " + reported + ", not to " + configuredId, "Correct --coordinator");
        }
        if (configuredId != null || !reported.isEmpty()) {
            return configuredId == null ? reported : configuredId;
        }
        return views.values().stream()
                .filter(view -> view.path("members")
                        .valueStream()
                        .anyMatch(member ->
                                url.toString().equals(member.path("url").asString("") + "/")))
                .map(ClusterTargets::id)
                .findFirst()
                .orElse("");
    }

    private static String id(JsonNode view) {
        String id = view.path("cluster").asString("");
        return ClusterIds.isValid(id) ? id : "";
    }

    /** Returns the views of the nodes that respond in time. */
    private static Map<URI, JsonNode> read(List<URI> urls, @Nullable String token) {
        ClusterClient clusterClient = new ClusterClient(urls, token);
        Map<URI, CompletableFuture<Optional<ProbeResponse>>> calls = new LinkedHashMap<>();
        urls.forEach(url -> calls.put(
                url,
                CompletableFuture.supplyAsync(
                                () -> clusterClient.tryProbe(url, "v1/cluster"), Thread::startVirtualThread)
                        .completeOnTimeout(Optional.empty(), PROBE_SECONDS, TimeUnit.SECONDS)));
        Map<URI, JsonNode> views = new LinkedHashMap<>();
        calls.forEach((url, call) -> call.join().ifPresent(response -> views.put(url, response.json())));
        return views;
    }

    private static List<ClusterTarget> targets(Map<String, List<URI>> byId) {
        return byId.entrySet().stream()
                .map(entry -> new ClusterTarget(entry.getKey().isEmpty() ? null : entry.getKey(), entry.getValue()))
                .toList();
    }
}
