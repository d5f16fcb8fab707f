package dev.concordat.test.internal.coordinator;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.OriginHeader;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dispatches HTTP requests to handlers by method and path, and converts JSON bodies. */
final class Router implements HttpHandler {

    private static final Logger LOG = LoggerFactory.getLogger(Router.class);

    private final List<Route> routes = new ArrayList<>();
    private final Map<String, Consumer<Request>> preparations = new HashMap<>();

    @FunctionalInterface
    interface Handler {
        /** Returns a {@link Response}, or the body of one with status 200. */
        Object handle(Request request) throws InterruptedException;
    }

    private record Route(String method, Pattern path, Handler handler) {}

    /** The path variables, the query, the headers and the body of a request. */
    record Request(MatchResult path, @Nullable String query, Map<String, List<String>> headers, String json) {

        @Nullable
        String parameter(String name) {
            return Stream.of(String.valueOf(query).split("&"))
                    .filter(pair -> pair.startsWith(name + "="))
                    .map(pair -> URLDecoder.decode(pair.substring(name.length() + 1), StandardCharsets.UTF_8))
                    .findFirst()
                    .orElse(null);
        }

        /** Returns the segment that matched a {@code *}, counted from 1. */
        String variable(int number) {
            return URLDecoder.decode(path.group(number).replace("+", "%2B"), StandardCharsets.UTF_8);
        }

        /** Returns the origin of each transaction that the request is about. */
        List<@Nullable Origin> origins(int transactions) {
            return OriginHeader.read(
                    String.join(", ", headers.getOrDefault(OriginHeader.NAME, List.of())), transactions);
        }

        @Nullable
        Origin origin() {
            return origins(1).get(0);
        }

        <T> T body(Class<T> type) {
            return Json.wire().read(json.isBlank() ? "{}" : json, type);
        }
    }

    /** Adds a route before the server starts. A {@code *} in the path matches one segment. */
    void add(String method, String path, Handler handler) {
        routes.add(new Route(method, Pattern.compile(path.replace("*", "([^/]+)")), handler));
    }

    /** Adds an action that runs before the handler of a path. */
    void before(String path, Consumer<Request> action) {
        preparations.put(path, action);
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            send(exchange, respond(exchange));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private Response respond(HttpExchange exchange) throws IOException, InterruptedException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String path = exchange.getRequestURI().getRawPath();
        String query = exchange.getRequestURI().getRawQuery();
        try {
            for (Route route : routes) {
                Matcher matcher = route.path().matcher(path);
                if (route.method().equals(exchange.getRequestMethod()) && matcher.matches()) {
                    Request request = new Request(matcher.toMatchResult(), query, exchange.getRequestHeaders(), body);
                    Optional.ofNullable(preparations.get(path)).ifPresent(action -> action.accept(request));
                    Object result = route.handler().handle(request);
                    return result instanceof Response response ? response : Response.ok(result);
                }
            }
            throw new Problem(404, "not-found", "The in-memory coordinator does not serve " + path + ".");
        } catch (Problem problem) {
            return problem.response();
        } catch (JsonException | IllegalArgumentException e) {
            return Problem.invalid(String.valueOf(e.getMessage())).response();
        } catch (RuntimeException e) {
            LOG.error("The in-memory coordinator failed, path={}", path, e);
            return new Problem(500, "internal-error", e.toString()).response();
        }
    }

    private static void send(HttpExchange exchange, Response response) throws IOException {
        if (response.body() == null) {
            exchange.sendResponseHeaders(response.status(), -1);
            return;
        }
        byte[] body = Json.wire().writeBytes(response.body());
        exchange.getResponseHeaders()
                .set("Content-Type", response.status() < 400 ? "application/json" : "application/problem+json");
        exchange.sendResponseHeaders(response.status(), body.length);
        exchange.getResponseBody().write(body);
    }
}
