package dev.concordat.verification.discovery;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** A cluster of coordinator processes that register in a registry and require a token. */
final class Coordinators {

    static final String TOKEN = "token-for-the-discovery-tests";
    private static final String OPERATOR = "operator-" + TOKEN;

    private final Workspace workspace;
    private final Registry registry;
    private final Http http = new Http(Workspace.LIMIT);
    private final Map<String, JavaProcess> nodes = new LinkedHashMap<>();
    private final Map<String, String> raftAddresses = new LinkedHashMap<>();
    private final List<CoordinatorNode> founders;

    /** Starts the nodes {@code n1} to {@code n<size>}, without waiting for them. */
    Coordinators(Workspace workspace, Registry registry, int size) throws IOException {
        this.workspace = workspace;
        this.registry = registry;
        List<String> names =
                IntStream.rangeClosed(1, size).mapToObj(index -> "n" + index).toList();
        this.founders = CoordinatorNode.cluster(names, workspace.newDirectory());
        for (CoordinatorNode node : founders) {
            start(node);
        }
    }

    JavaProcess node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    List<URI> urls() {
        return nodes.values().stream().map(JavaProcess::url).toList();
    }

    /** Starts a node that waits to be added. */
    void startSpare(String name) throws IOException {
        start(CoordinatorNode.spare(name, workspace.newDirectory(), founders));
    }

    /** Adds the spare as a voter, then stops or kills the old node and removes it. */
    void replace(String old, String spare, boolean kill) {
        String member = "{\"raftAddress\":\"%s\",\"url\":\"%s\",\"role\":\"voter\"}"
                .formatted(raftAddresses.get(spare), node(spare).url());
        await().atMost(Workspace.LIMIT)
                .ignoreExceptions()
                .until(() -> !Ports.isFree(node(spare).url().getPort()));
        send(old, "PUT", "/v1/cluster/members/" + spare, member);
        node(spare).awaitReady();
        if (kill) {
            node(old).kill();
        } else {
            node(old).stop();
        }
        nodes.remove(old);
        send(spare, "DELETE", "/v1/cluster/members/" + old, "");
    }

    /** Repeats the request until it succeeds, and returns the body. */
    String send(String node, String method, String path, String body) {
        URI url = node(node).url().resolve(path);
        Http authorized = http.withToken(path.startsWith("/v1/cluster") ? OPERATOR : TOKEN);
        return await().atMost(Workspace.LIMIT)
                .ignoreExceptions()
                .until(() -> authorized.sendJson(method, url, body), response -> response.statusCode() < 300)
                .body();
    }

    private void start(CoordinatorNode node) throws IOException {
        Map<String, String> settings = new LinkedHashMap<>(registry.coordinatorSettings());
        settings.putAll(workspace.bundle());
        settings.put("concordat.raft.election-timeout", "1s");
        settings.put("concordat.security.token", TOKEN);
        settings.put("concordat.security.operator-token", OPERATOR);
        settings.put("concordat.participants.allowed-urls", "http://127.0.0.0/8");
        // A killed node cannot delete its temporary files.
        CoordinatorLauncher launcher = CoordinatorLauncher.small(UnpackedJar.of(CoordinatorLauncher.builtJar()))
                .withOptions(List.of("-Djava.io.tmpdir=" + workspace.newDirectory()));
        Path log = Workspace.log(settings.get("concordat.discovery.type") + "-" + node.name());
        nodes.put(node.name(), launcher.start(node.with(Workspace.arguments(settings)), log, workspace.leash()));
        raftAddresses.put(node.name(), node.raftAddress());
    }
}
