package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the trace context of a commit or abort request is propagated through the log to the participants. */
@SequentialApplicationTests
class TraceContextTest {

    private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    @TempDir
    static Path directory;

    private static RunningNode node;
    private static HttpServer participant;
    private static final List<String> CALLS = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        node = RunningNode.start(directory);
        participant = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        participant.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            String path = exchange.getRequestURI().getPath();
            CALLS.add(path + " " + exchange.getRequestHeaders().getFirst("traceparent"));
            String result = path.endsWith("/prepare") ? "prepared" : "done";
            byte[] response = body.replaceFirst("^.*\"branches\"", "{\"results\"")
                    .replaceAll("(\"branch\":\"[^\"]*\")", "$1,\"result\":\"" + result + "\"")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, response.length);
            exchange.getResponseBody().write(response);
            exchange.close();
        });
        participant.start();
    }

    @AfterAll
    static void stop() {
        participant.stop(0);
        node.close();
    }

    @BeforeEach
    void forget() {
        CALLS.clear();
    }

    /** The console links to this trace. */
    @Test
    void theViewNamesTheTrace() {
        send("commit", ",\"vote\":\"prepared\"", TRACE);

        assertThat(node.get("/v1/transactions?limit=1")
                        .json()
                        .path("items")
                        .path(0)
                        .path("trace")
                        .asString(""))
                .isEqualTo("4bf92f3577b34da6a3ce929d0e0e4736");
    }

    private static String send(String verb, String branch, String trace) {
        String body = "{\"branches\":[{\"branch\":\"1\",\"participant\":\"bank-a\",\"callback\":\"http://127.0.0.1:"
                + participant.getAddress().getPort() + "\"" + branch + "}]}";
        return node.send(
                        "POST",
                        "/v1/transactions/" + node.newId() + "/" + verb,
                        body,
                        "Content-Type",
                        "application/json",
                        "traceparent",
                        trace)
                .text("status");
    }

    @Test
    void traceReachesTheVotingRoundAndTheCommit() {
        assertThat(send("commit", "", TRACE)).isEqualTo("committed");

        assertThat(CALLS).containsExactly("/prepare " + TRACE, "/commit " + TRACE);
    }

    @Test
    void traceReachesTheAbort() {
        send("abort", "", TRACE);

        await().untilAsserted(() -> assertThat(CALLS).containsExactly("/abort " + TRACE));
    }

    @Test
    void ignoresAnInvalidTraceContext() {
        assertThat(send("commit", ",\"vote\":\"prepared\"", "00-x\u00e9" + "0".repeat(500)))
                .isEqualTo("committed");

        assertThat(CALLS).containsExactly("/commit null");
    }
}
