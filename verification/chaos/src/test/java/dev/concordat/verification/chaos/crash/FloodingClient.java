package dev.concordat.verification.chaos.crash;

import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A client that begins many transactions concurrently and never commits them (H1). */
final class FloodingClient {

    private static final int CONCURRENCY = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final List<URI> nodes;
    private final Map<Integer, Integer> responses = new TreeMap<>();

    FloodingClient(List<URI> nodes) {
        this.nodes = nodes;
    }

    /** Begins the transactions and returns the number of responses per status code, where 0 means no response. */
    Map<Integer, Integer> begin(int times, Duration timeout) {
        Http http = new Http(TIMEOUT, Duration.ofSeconds(2));
        // Resources close in reverse order, so the callers finish before their connections close.
        try (HttpClient connections = http.client();
                ExecutorService callers = Executors.newFixedThreadPool(CONCURRENCY)) {
            for (int i = 0; i < times; i++) {
                URI node = nodes.get(i % nodes.size());
                callers.execute(() -> note(begin(http, node, timeout)));
            }
        }
        return responses;
    }

    private synchronized void note(int response) {
        responses.merge(response, 1, Integer::sum);
    }

    private static int begin(Http http, URI node, Duration timeout) {
        try {
            return http.sendJson("POST", node.resolve("/v1/transactions"), "{\"timeout\":\"" + timeout + "\"}")
                    .statusCode();
        } catch (IOException e) {
            return 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }
}
