package dev.concordat.verification.services;

import dev.concordat.verification.services.app.Request;
import dev.concordat.verification.services.app.Surroundings;
import dev.concordat.verification.services.client.GrpcCalls;
import dev.concordat.verification.services.plan.Plan.Style;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends requests as a client without the starter. */
final class Sender implements AutoCloseable {

    private final Surroundings surroundings;
    private final GrpcCalls grpc = new GrpcCalls(List.of());

    Sender(Surroundings surroundings) {
        this.surroundings = surroundings;
    }

    CompletableFuture<Outcome> start(Instance target, Request request) {
        String path = "/requests/" + surroundings.register(request);
        return Background.supply(() -> {
            try {
                return new Outcome(
                        request.plan().style() == Style.GRPC_HANDLER
                                ? grpc.call(url(target.port(), path))
                                : post(url(target.httpPort(), path)),
                        null);
            } catch (IOException | StatusRuntimeException e) {
                return new Outcome(null, Background.await("the method behind " + e, request.failure()));
            }
        });
    }

    /** Sends a request that must succeed, and returns its response. */
    String send(Instance target, Request request) {
        Outcome outcome = Background.await("a plain request", start(target, request));
        if (!outcome.returned()) {
            throw new IllegalStateException("a plain request failed: " + outcome, outcome.failure());
        }
        return outcome.response();
    }

    static URI url(int port, String path) {
        return URI.create("http://127.0.0.1:" + port + path);
    }

    static String post(URI url) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod("POST");
        try (var body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Override
    public void close() {
        grpc.close();
    }
}
