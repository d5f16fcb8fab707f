package dev.concordat.verification.discovery;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster of coordinator processes that register in a registry and require a token. */
final class Coordinators {

    static final String TOKEN = "token-for-the-discovery-tests";
    private static final String OPERATOR = "operator-" + TOKEN;

    private final Workspace workspace;
    private final Registry registry;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, JavaProcess> nodes = new LinkedHashMap<>();
    private final Map<String, String> raftAddresses = new LinkedHashMap<>();
    private final String founders;

    /** Starts the nodes {@code n1} to {@code n<size>}, without waiting for them. */
    Coordinators(Workspace workspace, Registry registry, int size) throws IOException {
        this.workspace = workspace;
        this.registry = registry;
        IntStream.rangeClosed(1, size).forEach(index -> raftAddresses.put("n" + index, "127.0.0.1:" + Ports.free()));
        this.founders = raftAddresses.entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
        for (String node : raftAddresses.keySet()) {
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
        raftAddresses.put(name, "127.0.0.1:" + Ports.free());
        start(name);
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
        HttpRequest request = HttpRequest.newBuilder(node(node).url().resolve(path))
                .timeout(Workspace.LIMIT)
                .header("Authorization", "Bearer " + (path.startsWith("/v1/cluster") ? OPERATOR : TOKEN))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return await().atMost(Workspace.LIMIT)
                .ignoreExceptions()
                .until(
                        () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
                        response -> response.statusCode() < 300)
                .body();
    }

    private void start(String name) throws IOException {
        URI url = URI.create("http://127.0.0.1:" + Ports.free());
        Map<String, String> settings = new LinkedHashMap<>(registry.coordinatorSettings());
        settings.putAll(workspace.bundle());
        settings.put("server.port", String.valueOf(url.getPort()));
        settings.put("concordat.node-id", name);
        settings.put("concordat.data-dir", workspace.newDirectory().toString());
        settings.put("concordat.raft.members", founders);
        settings.put("concordat.raft.address", Objects.requireNonNull(raftAddresses.get(name)));
        settings.put("concordat.raft.election-timeout", "1s");
        settings.put("concordat.security.token", TOKEN);
        settings.put("concordat.security.operator-token", OPERATOR);
        settings.put("concordat.participants.allowed-urls", "http://127.0.0.0/8");
        UnpackedJar jar = UnpackedJar.of(Path.of(System.getProperty("test.repository", "../.."))
                .resolve("coordinator/target/concordat-coordinator.jar"));
        List<String> options = Stream.concat(UnpackedJar.SMALL_JVM_OPTIONS.stream(), jar.options().stream())
                .collect(Collectors.toCollection(ArrayList::new));
        // A killed node cannot delete its temporary files.
        options.add("-Djava.io.tmpdir=" + workspace.newDirectory());
        JavaProcess process = new JavaProcess(
                new JavaProcess.Command(name, List.of(), jar.jar(), options, Workspace.arguments(settings), url),
                Workspace.log(registry.coordinatorSettings().get("concordat.discovery.type") + "-" + name),
                workspace.leash());
        process.start();
        nodes.put(name, process);
    }
}
