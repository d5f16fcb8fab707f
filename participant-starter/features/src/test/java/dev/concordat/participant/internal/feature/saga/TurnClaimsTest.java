package dev.concordat.participant.internal.feature.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.SagaNotSuspendedException;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ResumeRequest;
import dev.concordat.protocol.SuspendRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests resumes that must leave the saga suspended. */
class TurnClaimsTest {

    private static final TransactionId SAGA = TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]);
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final Map<String, String> requests = new ConcurrentHashMap<>();

    private volatile Instant deadline = Instant.now().plusSeconds(3_600);

    @Test
    void suspendsTheTurnThatItMayHaveStarted() throws IOException {
        assertClaimIsUnavailable();

        ResumeRequest resume = Json.wire().read(requests.getOrDefault("resume", ""), ResumeRequest.class);
        assertThat(Json.wire().read(requests.getOrDefault("suspend", ""), SuspendRequest.class))
                .isEqualTo(new SuspendRequest(5, resume.claim(), null));
    }

    @Test
    @Tag("slow")
    void leavesASagaAloneThatOnlyThisClockShowsAsExpired() throws IOException {
        deadline = Instant.now().minusSeconds(3_600);

        assertClaimIsUnavailable();

        assertThat(requests).containsOnlyKeys(SAGA.value());
    }

    private void assertClaimIsUnavailable() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        try {
            URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
            TurnClaims claims = new TurnClaims(
                    TestDefaults.clusters(
                            TestClients.of(TestClients.settings(List.of(url), null, LIMIT, LIMIT, LIMIT))),
                    cluster -> null);

            assertThatThrownBy(() -> claims.claim(SAGA, LIMIT))
                    .isInstanceOfSatisfying(
                            SagaNotSuspendedException.class,
                            refused ->
                                    assertThat(refused.state()).isEqualTo(SagaNotSuspendedException.State.UNAVAILABLE));
        } finally {
            server.stop(0);
        }
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String action = path.substring(path.lastIndexOf('/') + 1);
            requests.put(action, new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            String body = action.equals("resume")
                    ? "<html>"
                    : "{\"saga\":true,\"state\":\"suspended\",\"turn\":4,\"deadline\":\"" + deadline + "\"}";
            exchange.sendResponseHeaders(200, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }
}
