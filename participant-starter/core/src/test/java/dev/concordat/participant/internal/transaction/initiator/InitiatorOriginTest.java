package dev.concordat.participant.internal.transaction.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.transaction.branch.TransactionOrigin;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.OriginHeader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that each request for a decision carries the transaction's origin, and only in a header. */
class InitiatorOriginTest {

    private static final Duration BUDGET = Duration.ofSeconds(30);

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> bodies = new CopyOnWriteArrayList<>();
    private final AtomicBoolean rejectsNext = new AtomicBoolean();
    private final HttpServer coordinator;
    private final Initiator initiator;

    InitiatorOriginTest() throws IOException {
        coordinator = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        coordinator.createContext("/v1/transactions", this::decide);
        coordinator.start();
        URI url = URI.create("http://127.0.0.1:" + coordinator.getAddress().getPort());
        initiator = Initiators.of(
                TestClients.of(TestClients.settings(List.of(url), null, BUDGET, BUDGET, BUDGET)),
                new InitiatorSettings(new ParticipantName("travel"), BUDGET, BUDGET, BUDGET, Duration.ZERO));
    }

    @AfterEach
    void stop() {
        initiator.close();
        coordinator.stop(0);
    }

    private void decide(HttpExchange exchange) throws IOException {
        try (exchange) {
            boolean commit = exchange.getRequestURI().getPath().endsWith("/commit");
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            requests.add((commit ? "commit " : "abort ")
                    + exchange.getRequestHeaders().getFirst(OriginHeader.NAME));
            boolean rejects = rejectsNext.getAndSet(false);
            String decision = commit
                    ? "{\"status\":\"committed\",\"decision\":\"commit\"}"
                    : "{\"status\":\"aborted\",\"decision\":\"abort\",\"reason\":\"requested\"}";
            byte[] body = (rejects ? "{\"type\":\"urn:concordat:problem:invalid-request\"}" : decision)
                    .getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders()
                    .set("Content-Type", rejects ? "application/problem+json" : "application/json");
            exchange.sendResponseHeaders(rejects ? 400 : 200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private BranchScope prepared(String name) {
        BranchScope scope = Initiators.begin(initiator, GlobalTransactionOptions.DEFAULTS);
        scope.setBegunBy(new TransactionOrigin("travel", name));
        scope.branches().local().recordVote(scope.branches().local().open(), Vote.PREPARED);
        return scope;
    }

    @Test
    void commitIsOneRequestWhateverItsName() {
        initiator.complete(prepared("Zo\u00eb\r\n\0\ud800" + "x".repeat(10_000)), null);

        assertThat(requests)
                .containsExactly("commit \"Zo%C3%AB%3F%3F%3F%3F" + "x".repeat(93) + "\";initiator=\"travel\"");
        assertThat(bodies).noneMatch(body -> body.contains("xxx"));
    }

    @Test
    void abortCarriesTheOriginAlsoWhenItIsResent() {
        rejectsNext.set(true);

        initiator.abortAfterFailure(prepared("Trips.book"), new IllegalStateException());

        await().atMost(BUDGET).until(() -> requests.size() == 2);
        assertThat(requests).containsOnly("abort \"Trips.book\";initiator=\"travel\"");
    }
}
