package dev.concordat.participant.testapp;

import dev.concordat.participant.internal.recovery.delivery.DirectOrders;
import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.ApplicationContext;

/** Sends a running service the requests of its callers and the orders of a coordinator. Thread-safe. */
public final class ServiceClient {

    private final Http http = new Http(Duration.ofMinutes(2));
    private final URI service;
    private final ApplicationContext context;

    public ServiceClient(ApplicationContext context) {
        this.service =
                URI.create("http://127.0.0.1:" + context.getEnvironment().getRequiredProperty("local.server.port"));
        this.context = context;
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

    /** Executes an order for one branch, and returns the JSON of its result; empty if it has none. */
    public String order(String action, String transaction, String branch) {
        return orders().execute(action, List.of(new BranchCall(transaction, branch)), null).stream()
                .map(Json.wire()::write)
                .findFirst()
                .orElse("");
    }

    public DirectOrders orders() {
        return new DirectOrders(context);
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
