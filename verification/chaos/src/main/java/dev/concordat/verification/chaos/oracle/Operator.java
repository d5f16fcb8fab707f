package dev.concordat.verification.chaos.oracle;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/** Changes the cluster's membership as an operator would, trying one node after another until the change succeeds. */
public final class Operator {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(30);
    private static final long RETRY_MILLIS = 1_000;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(2))
            .build();
    private final String token;

    public Operator(String token) {
        this.token = token;
    }

    /**
     * Removes a member.
     *
     * @throws IllegalStateException if that does not succeed within a few minutes; the message contains the last
     *     response
     */
    public void remove(String node, List<URI> others) {
        sendWithRetry("DELETE", node, "", others);
    }

    /**
     * Adds a voter.
     *
     * @throws IllegalStateException if that does not succeed within a few minutes; the message contains the last
     *     response
     */
    public void add(String node, String raftAddress, String url, List<URI> others) {
        String body = "{\"raftAddress\":\"%s\",\"url\":\"%s\",\"role\":\"voter\"}".formatted(raftAddress, url);
        sendWithRetry("PUT", node, body, others);
    }

    private void sendWithRetry(String method, String node, String body, List<URI> others) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        String last = "not asked";
        for (int i = 0; System.nanoTime() < deadline; i++) {
            try {
                HttpResponse<String> response = http.send(
                        request(method, others.get(i % others.size()), node, body),
                        HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() / 100 == 2) {
                    return;
                }
                last = response.statusCode() + " " + response.body();
            } catch (IOException e) {
                last = e.toString();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", e);
            }
            Sleep.millis(RETRY_MILLIS);
        }
        throw new IllegalStateException("%s of member %s was not done: %s".formatted(method, node, last));
    }

    private HttpRequest request(String method, URI base, String node, String body) {
        return HttpRequest.newBuilder(base.resolve("/v1/cluster/members/" + node))
                .timeout(ATTEMPT_TIMEOUT)
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body))
                .build();
    }
}
