package dev.concordat.participant.testapp;

import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.ApplicationContext;

/** Sends a running service the requests of its callers and of a coordinator. Thread-safe. */
public final class ServiceClient {

    private final Http http = new Http(Duration.ofMinutes(2));
    private final URI service;

    public ServiceClient(ApplicationContext context) {
        this.service =
                URI.create("http://127.0.0.1:" + context.getEnvironment().getRequiredProperty("local.server.port"));
    }

    /** Posts to the path, with this value of the header {@code Concordat-Transaction}. */
    public HttpResponse<String> call(String path, String transaction) {
        return waitFor(() -> in(transaction).send("POST", service.resolve(path)));
    }

    public CompletableFuture<HttpResponse<String>> callAsync(String path, String transaction) {
        return in(transaction).sendAsync("POST", service.resolve(path));
    }

    public HttpResponse<String> postJson(String path, String json) {
        return waitFor(() -> http.sendJson("POST", service.resolve(path), json));
    }

    /** Sends an order for one branch to the callback endpoint, and returns the response's body. */
    public String order(String order, String transaction, String branch) {
        String body = "{\"coordinator\":\"concordat\",\"branches\":[{\"transaction\":\"%s\",\"branch\":\"%s\"}]}"
                .formatted(transaction, branch);
        return postJson("/concordat/" + order, body).body();
    }

    private Http in(String transaction) {
        return http.withHeaders(Map.of("Concordat-Transaction", transaction));
    }

    private interface Exchange {
        HttpResponse<String> run() throws IOException, InterruptedException;
    }

    /** An asynchronous request would complete in the common pool, whose only thread a test may be blocking. */
    private static HttpResponse<String> waitFor(Exchange exchange) {
        try {
            return exchange.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
