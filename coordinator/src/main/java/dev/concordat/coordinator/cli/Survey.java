package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.CoordinatorUrls;
import dev.concordat.coordinator.cli.client.Coordinators;
import dev.concordat.coordinator.cli.client.Probe;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Queries every node for its status, at its URL from the command line or else at the one that the cluster reports. A
 * node that does not respond is included in the result.
 */
final class Survey {

    private static final String CLUSTER = "v1/cluster";
    private static final int OK = 200;
    private static final Pattern DISK_FREE =
            Pattern.compile("(?m)^concordat_disk_free(?:_bytes)?(?:\\{[^}]*})? (\\S+)$");

    private final Coordinators coordinators;
    private final boolean thorough;

    private Survey(Coordinators coordinators, boolean thorough) {
        this.coordinators = coordinators;
        this.thorough = thorough;
    }

    /**
     * Surveys the cluster.
     *
     * @param thorough whether to also check disks, versions and authentication
     * @throws ClientFailure if no node returns the cluster's status
     */
    static ClusterReading of(Coordinators coordinators, boolean thorough) {
        return new Survey(coordinators, thorough).read();
    }

    private ClusterReading read() {
        SortedMap<String, URI> named = new TreeMap<>();
        List<JsonNode> views = new ArrayList<>();
        List<URI> urls = coordinators.urls();
        List<@Nullable JsonNode> answers = together(urls.stream()
                .map(url -> (Callable<@Nullable JsonNode>) () -> view(url))
                .toList());
        for (int i = 0; i < urls.size(); i++) {
            JsonNode view = answers.get(i);
            if (view != null) {
                named.put(view.path("node").asString(""), urls.get(i));
                views.add(view);
            }
        }
        if (views.isEmpty()) {
            views.add(coordinators.get(CLUSTER, "members").body());
        }
        JsonNode best = best(views);
        Levels levels = thorough ? levels(named.values()) : Levels.UNKNOWN;
        return new ClusterReading(
                text(best, "leader"),
                best.path("term").asLong(0),
                together(best.path("members")
                        .valueStream()
                        .map(member -> (Callable<NodeReading>) () -> node(member, named.get(name(member))))
                        .toList()),
                instant(best, "lostUntil"),
                levels.active(),
                levels.builds());
    }

    /** Prefers the leader's view, because only the leader knows when the other nodes last responded. */
    private JsonNode best(List<JsonNode> views) {
        JsonNode known =
                views.stream().filter(view -> view.has("leader")).findFirst().orElse(views.getFirst());
        String leader = text(known, "leader");
        for (JsonNode view : views) {
            if (view.path("node").asString("").equals(leader)) {
                return view;
            }
        }
        return known.path("members")
                .valueStream()
                .filter(member -> name(member).equals(leader))
                .map(member -> url(member))
                .findFirst()
                .map(url -> url == null ? null : view(url))
                .orElse(known);
    }

    private @Nullable JsonNode view(URI url) {
        try {
            Probe probe = coordinators.probe(url, CLUSTER);
            return probe.status() == OK && probe.json().has("members") ? probe.json() : null;
        } catch (IOException silent) {
            return null;
        }
    }

    private NodeReading node(JsonNode member, @Nullable URI named) {
        URI url = named == null ? url(member) : named;
        String shown = url == null ? null : url.toString().replaceAll("/$", "");
        Instant contact = instant(member, "lastContactAt");
        String role = member.path("role").asString("");
        if (url == null) {
            String why = "it has not announced its URL yet";
            return new NodeReading(name(member), role, null, contact, why, null, null, null, null, false);
        }
        try {
            Probe health = coordinators.probe(url, "actuator/health");
            JsonNode log = health.json().path("components").path("log").path("details");
            return new NodeReading(
                    name(member),
                    role,
                    shown,
                    contact,
                    null,
                    text(log, "condition"),
                    text(log, "detail"),
                    health.ahead(),
                    thorough ? diskFree(url) : null,
                    thorough && coordinators.isOpen(url));
        } catch (IOException silent) {
            String why = Coordinators.text(silent);
            return new NodeReading(name(member), role, shown, contact, why, null, null, null, null, false);
        }
    }

    private @Nullable Long diskFree(URI url) throws IOException {
        Matcher line =
                DISK_FREE.matcher(coordinators.probe(url, "actuator/prometheus").text());
        return line.find() ? (long) Double.parseDouble(line.group(1)) : null;
    }

    /** The feature level and the versions of all nodes, as reported by one node. */
    private record Levels(int active, Map<String, ClusterReading.Build> builds) {
        static final Levels UNKNOWN = new Levels(0, Map.of());
    }

    private Levels levels(Iterable<URI> urls) {
        for (URI url : urls) {
            try {
                JsonNode info = coordinators.probe(url, "actuator/info").json();
                SortedMap<String, ClusterReading.Build> builds = new TreeMap<>();
                info.path("nodes")
                        .properties()
                        .forEach(node -> builds.put(
                                node.getKey(),
                                new ClusterReading.Build(
                                        node.getValue().path("build").asString(""),
                                        node.getValue().path("featureLevel").asInt(0))));
                return new Levels(info.path("featureLevel").path("active").asInt(0), builds);
            } catch (IOException silent) {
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
            return CoordinatorUrls.parse(List.of(member.path("url").asString("")))
                    .getFirst();
        } catch (ClientFailure none) {
            return null;
        }
    }

    private static @Nullable String text(JsonNode node, String field) {
        return node.has(field) ? node.path(field).asString("") : null;
    }

    private static @Nullable Instant instant(JsonNode node, String field) {
        return node.has(field) ? Instant.parse(node.path(field).asString("")) : null;
    }

    private static <T extends @Nullable Object> List<T> together(List<Callable<T>> questions) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<T> answers = new ArrayList<>();
            for (Future<T> question : threads.invokeAll(questions)) {
                answers.add(question.get());
            }
            return answers;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ClientFailure failure ? failure : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientFailure("It was interrupted", "Try again");
        }
    }
}
