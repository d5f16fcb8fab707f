package dev.concordat.verification.chaos.oracle;

import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/** Changes the cluster's membership as an operator would, trying one node after another until the change succeeds. */
public final class Operator {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(30);
    private static final long RETRY_MILLIS = 1_000;

    private final Http http;

    public Operator(String token) {
        this.http = new Http(ATTEMPT_TIMEOUT, Duration.ofSeconds(2)).withToken(token);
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
                HttpResponse<String> response = http.sendJson(
                        method, others.get(i % others.size()).resolve("/v1/cluster/members/" + node), body);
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
}
