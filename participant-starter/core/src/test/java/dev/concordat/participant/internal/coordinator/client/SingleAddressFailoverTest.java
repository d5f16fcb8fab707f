package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client with one address, behind which a TCP balancer has a faulty and a healthy node. */
class SingleAddressFailoverTest {

    private static final TransactionId ID = TransactionId.parse("01JD7V9K2M3N4P5Q6R7S8T9VWX");
    private static final Duration BUDGET = Duration.ofSeconds(30);
    private static final int POOLED = 6;

    private final StubCoordinator faulty = new StubCoordinator();
    private final StubCoordinator healthy = new StubCoordinator();
    private final URI faultyUrl = URI.create(faulty.url());
    private final URI healthyUrl = URI.create(healthy.url());
    private final TcpBalancer balancer = new TcpBalancer(faultyUrl);

    SingleAddressFailoverTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        balancer.close();
        faulty.close();
        healthy.close();
    }

    /** Returns a client whose pool has several connections, all to the faulty node, which is still working. */
    private CoordinatorClient connectedClient(Duration requestTimeout) {
        CoordinatorClient client =
                TestClients.of(TestClients.settings(List.of(balancer.url()), null, BUDGET, requestTimeout, BUDGET));
        AtomicInteger arrived = new AtomicInteger();
        faulty.respondWith(request -> {
            arrived.incrementAndGet();
            await().atMost(BUDGET).until(() -> arrived.get() >= POOLED);
            return StubCoordinator.committing(request);
        });
        Stream.generate(() -> CompletableFuture.runAsync(
                        () -> client.abort(ID, "requested", List.of(), BUDGET), task -> new Thread(task).start()))
                .limit(POOLED)
                .toList()
                .forEach(CompletableFuture::join);
        faulty.reset();
        return client;
    }

    private static void assertCommits(CoordinatorClient client) {
        for (int i = 0; i < 5; i++) {
            assertThat(client.commit(ID, List.of(), BUDGET, BUDGET, true, null))
                    .isInstanceOf(CommitReply.Committed.class);
        }
    }

    /** Older coordinators send the type as a URN. */
    @ParameterizedTest
    @ValueSource(strings = {"/concordat/problems/unavailable", "urn:concordat:problem:unavailable"})
    void commitsLeaveANodeThatRejectsWorkAfterOnePooledConnection(String type) {
        CoordinatorClient client = connectedClient(BUDGET);
        faulty.respondWith(request -> new Response(503, "{\"type\":\"" + type + "\"}"));
        balancer.balance(faultyUrl, healthyUrl);

        assertCommits(client);

        assertThat(faulty.decisions()).as("one pooled and one new connection").hasSize(2);
    }

    @Test
    void commitsLeaveANodeWhoseProcessDied() {
        CoordinatorClient client = connectedClient(BUDGET);
        faulty.close();
        balancer.balance(URI.create(ClosedPort.URL), healthyUrl);

        assertCommits(client);
    }

    @Test
    @Tag("slow")
    void commitsLeaveANodeWhoseMachineDiedAfterOnePooledConnection() {
        CoordinatorClient client = connectedClient(Duration.ofSeconds(2));
        balancer.silence(faultyUrl);
        balancer.balance(healthyUrl);

        assertCommits(client);

        assertThat(balancer.droppedConnections()).isOne();
    }
}
