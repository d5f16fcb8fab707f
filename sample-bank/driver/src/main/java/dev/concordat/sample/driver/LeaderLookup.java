package dev.concordat.sample.driver;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Queries coordinators for the leader of their cluster. Thread-safe. */
public final class LeaderLookup {

    private final JsonClient client = new JsonClient(Duration.ofSeconds(2));
    private final Map<String, String> headers;

    /** Creates a lookup that sends these headers, such as {@code Authorization}. */
    public LeaderLookup(Map<String, String> headers) {
        this.headers = Map.copyOf(headers);
    }

    /** Returns the leader's node id, or empty during an election or if the queried node is down. */
    public Optional<String> reportedBy(URI node) {
        JsonClient.Response response = client.get(node.resolve("/v1/cluster"), headers);
        return response.status() == 200 ? response.body().path("leader").stringValueOpt() : Optional.empty();
    }
}
