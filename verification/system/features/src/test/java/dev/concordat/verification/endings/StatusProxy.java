package dev.concordat.verification.endings;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.verification.endings.app.Surrounding;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Locale;

/** A proxy that passes on Concordat's headers, and replaces the status as the request's {@link Surrounding} says. */
final class StatusProxy implements AutoCloseable {

    private final Http http = new Http(ServiceProcess.LIMIT);
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    StatusProxy(URI upstream) throws IOException {
        server.createContext("/", exchange -> {
            try (exchange) {
                relay(exchange, upstream);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private void relay(HttpExchange exchange, URI upstream) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(upstream.resolve(exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.noBody());
        String context = exchange.getRequestHeaders().getFirst("Concordat-Transaction");
        if (context != null) {
            request.header("Concordat-Transaction", context);
        }
        HttpResponse<byte[]> response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
        response.headers().map().forEach((name, values) -> {
            if (name.toLowerCase(Locale.ROOT).matches("concordat-.*|location")) {
                exchange.getResponseHeaders().put(name, values);
            }
        });
        exchange.sendResponseHeaders(
                replace(response.statusCode(), exchange.getRequestURI().toString()), 0);
        exchange.getResponseBody().write(response.body());
    }

    private static int replace(int status, String url) {
        if (url.contains(Surrounding.PROXY_FAILS.name())) {
            return 500;
        }
        return status >= 400 && url.contains(Surrounding.PROXY_SUCCEEDS.name()) ? 200 : status;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
