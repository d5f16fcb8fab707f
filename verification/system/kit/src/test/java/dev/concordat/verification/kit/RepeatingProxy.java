package dev.concordat.verification.kit;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/** Sends each request to two instances in turn, and discards the response of the first. */
final class RepeatingProxy implements AutoCloseable {

    private final Http http = new Http(Duration.ofMinutes(1));
    private final HttpServer server;

    RepeatingProxy(String discardedUrl, String returnedUrl) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                forward(exchange, discardedUrl);
                HttpResponse<byte[]> response = forward(exchange, returnedUrl);
                copyOwnHeaders(response.headers().map(), exchange.getResponseHeaders()::add);
                exchange.sendResponseHeaders(response.statusCode(), response.body().length);
                exchange.getResponseBody().write(response.body());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
    }

    private HttpResponse<byte[]> forward(HttpExchange exchange, String url) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + exchange.getRequestURI()))
                .POST(HttpRequest.BodyPublishers.noBody());
        copyOwnHeaders(exchange.getRequestHeaders(), request::header);
        return http.send(request, HttpResponse.BodyHandlers.ofByteArray());
    }

    private static void copyOwnHeaders(Map<String, List<String>> headers, BiConsumer<String, String> target) {
        headers.forEach((name, values) -> {
            if (name.toLowerCase(Locale.ROOT).startsWith("concordat-")) {
                values.forEach(value -> target.accept(name, value));
            }
        });
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
