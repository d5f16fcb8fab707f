package dev.concordat.verification.probe;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.verification.probe.Step.NetworkFault;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Executors;

/** A proxy that injects the fault named in a call's URL. Thread-safe. */
final class FaultInjectingProxy implements AutoCloseable {

    private static final Set<String> HOP_BY_HOP =
            Set.of("connection", "content-length", "expect", "host", "transfer-encoding", "upgrade", "http2-settings");
    /** The header that marks a request whose response will be discarded. */
    static final String DISCARDED = "X-Probe-In-Vain";

    /** The system properties that pass the ports to services in other processes. */
    static final String PORT_PROPERTY = "probe.ways.port";

    static final String CLOSED_PORT_PROPERTY = "probe.ways.nobody";

    static final int PORT = port(PORT_PROPERTY);
    static final int CLOSED_PORT = port(CLOSED_PORT_PROPERTY);

    private final HttpServer server;
    private final HttpClient client = new Http(ServiceProcess.LIMIT).client();

    FaultInjectingProxy() {
        try {
            this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), PORT), 64);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::handle);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    private static int port(String property) {
        Integer given = Integer.getInteger(property);
        return given == null ? Ports.free() : given;
    }

    /** Returns the base URL for calling the service with the given fault. */
    static URI base(NetworkFault networkFault, URI service) {
        return switch (networkFault) {
            case DIRECT -> service;
            case UNREACHABLE -> URI.create("http://127.0.0.1:" + CLOSED_PORT);
            case RESPONSE_LOST, BAD_GATEWAY, TWICE_FIRST, TWICE_SECOND ->
                URI.create("http://127.0.0.1:" + PORT + "/" + networkFault + "/" + service.getAuthority()
                        + service.getPath());
        };
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void handle(HttpExchange exchange) {
        try (exchange) {
            String[] path = exchange.getRequestURI().getPath().split("/", 4);
            NetworkFault networkFault = NetworkFault.valueOf(path[1]);
            URI target = URI.create("http://" + path[2] + "/" + path[3]);
            byte[] body = exchange.getRequestBody().readAllBytes();
            HttpResponse<byte[]> first = forward(exchange, target, body, networkFault == NetworkFault.TWICE_SECOND);
            switch (networkFault) {
                case RESPONSE_LOST -> {}
                case BAD_GATEWAY -> exchange.sendResponseHeaders(502, -1);
                case TWICE_SECOND -> respond(exchange, forward(exchange, target, body, false));
                case TWICE_FIRST -> {
                    forward(exchange, target, body, true);
                    respond(exchange, first);
                }
                case DIRECT, UNREACHABLE -> throw new IllegalArgumentException("does not lead here: " + networkFault);
            }
        } catch (IOException e) {
            // The target service did not respond, so the proxy does not respond either.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private HttpResponse<byte[]> forward(HttpExchange exchange, URI target, byte[] body, boolean discarded)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(target)
                .timeout(Duration.ofSeconds(30))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (!HOP_BY_HOP.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> request.header(name, value));
            }
        });
        if (discarded) {
            request.header(DISCARDED, "yes");
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private static void respond(HttpExchange exchange, HttpResponse<byte[]> response) throws IOException {
        response.headers().map().forEach((name, values) -> {
            if (!HOP_BY_HOP.contains(name.toLowerCase(Locale.ROOT))) {
                exchange.getResponseHeaders().put(name, values);
            }
        });
        boolean empty = response.body().length == 0;
        exchange.sendResponseHeaders(response.statusCode(), empty ? -1 : response.body().length);
        if (!empty) {
            exchange.getResponseBody().write(response.body());
        }
    }
}
