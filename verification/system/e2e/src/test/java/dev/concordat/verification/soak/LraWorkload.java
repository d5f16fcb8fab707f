package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Closes LRAs or lets them time out, and serves their participant. */
final class LraWorkload implements Workload, AutoCloseable {

    private final URI coordinator;
    private final HttpServer participant;
    private final Set<String> callbacks = ConcurrentHashMap.newKeySet();

    /** The callbacks that each joined participant may receive, of which it must receive exactly one. */
    private final Map<String, Set<String>> allowed = new ConcurrentHashMap<>();

    LraWorkload(URI coordinator) throws IOException {
        this.coordinator = coordinator;
        this.participant = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        participant.createContext("/", exchange -> {
            try (exchange) {
                callbacks.add(exchange.getRequestURI().getPath());
                exchange.sendResponseHeaders(204, -1);
            }
        });
        participant.start();
    }

    @Override
    public Map<String, Scheduler.Task> operations() {
        return Map.of("closed LRA", () -> run(true), "expired LRA", () -> run(false));
    }

    private void run(boolean close) throws IOException, InterruptedException {
        String path = "/" + UUID.randomUUID() + "/";
        String url = "http://127.0.0.1:" + participant.getAddress().getPort() + path;
        String lra = Requests.send("POST", coordinator + "/lra-coordinator/start?ClientID=soak&TimeLimit=10000");
        Requests.send(
                "PUT", lra, "<%scomplete>; rel=\"complete\", <%scompensate>; rel=\"compensate\"".formatted(url, url));
        allowed.put(path, close ? Set.of("complete", "compensate") : Set.of("compensate"));
        if (close) {
            assertThat(Requests.send("PUT", lra + "/close")).isIn("Closing", "Closed");
            allowed.put(path, Set.of("complete"));
        }
    }

    @Override
    public void audit() {
        allowed.forEach((path, expected) -> assertThat(
                        Stream.of("complete", "compensate").filter(link -> callbacks.contains(path + link)))
                .as("LRA callbacks of " + path)
                .hasSize(1)
                .isSubsetOf(expected));
    }

    @Override
    public void close() {
        participant.stop(0);
    }
}
