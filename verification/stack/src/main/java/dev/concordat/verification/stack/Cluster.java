package dev.concordat.verification.stack;

import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Queries coordinators for the status of their cluster. Thread-safe. */
public final class Cluster {

    private final Http http;
    private final JsonMapper json = new JsonMapper();
    private final List<JavaProcess> nodes;

    /** Creates a client for the given nodes, some of which may be down. */
    public Cluster(List<JavaProcess> nodes) {
        this(nodes, "none");
    }

    /** Creates a client that authenticates with the given bearer token. */
    public Cluster(List<JavaProcess> nodes, String token) {
        this.nodes = List.copyOf(nodes);
        this.http = new Http(Duration.ofSeconds(2), Duration.ofSeconds(1)).withToken(token);
    }

    /** Returns the leader as reported by any running node, or empty during an election. */
    public Optional<JavaProcess> leader() {
        return nodes.stream()
                .filter(JavaProcess::isAlive)
                .flatMap(node -> leaderReportedBy(node).stream())
                .flatMap(name -> nodes.stream()
                        .filter(node -> node.isAlive() && node.name().equals(name)))
                .findFirst();
    }

    private Optional<String> leaderReportedBy(JavaProcess node) {
        try {
            HttpResponse<String> response = http.get(node.url().resolve("/v1/cluster"));
            JsonNode leader = json.readTree(response.body()).path("leader");
            return response.statusCode() == 200 && leader.isString()
                    ? Optional.of(leader.stringValue())
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while asking " + node.name(), e);
        }
    }
}
