package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.OutcomesResponse;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests new participants against older coordinators, which reject unknown fields. */
class LegacyNodesTest {

    private static final String ID = "01JD7V9K2M3N4P5Q6R7S8T9VWX";
    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final String OUTCOME =
            "{\"outcomes\":[{\"transaction\":\"" + ID + "\",\"branch\":\"1\",\"outcome\":\"commit\"}]}";
    private static final String INVALID = "{\"type\":\"urn:concordat:problem:invalid-request\"}";

    private final StubCoordinator coordinator = new StubCoordinator();
    private final CoordinatorClient client = TestClients.of(TestClients.settings(
            List.of(URI.create(coordinator.url())), null, BUDGET, Duration.ofSeconds(5), Duration.ofSeconds(5)));

    @AfterEach
    void stop() {
        coordinator.close();
    }

    private Optional<OutcomesResponse> inquire() {
        return client.outcomes(List.of(new Inquiry(ID, "1", null, "bank-a")), BUDGET);
    }

    private static StubCoordinator.Response older(StubCoordinator.Request request) {
        return request.body().contains("participant")
                ? new StubCoordinator.Response(400, INVALID)
                : new StubCoordinator.Response(200, OUTCOME);
    }

    private long requestsThatNameTheParticipant() {
        return coordinator.requests().stream()
                .filter(request -> request.body().contains("\"participant\":\"bank-a\""))
                .count();
    }

    @Test
    void inquiryNamesTheParticipant() {
        coordinator.respondWith(request -> new StubCoordinator.Response(200, OUTCOME));

        assertThat(inquire()).isPresent();
        assertThat(requestsThatNameTheParticipant()).isOne();
        assertThat(coordinator.requests()).hasSize(1);
    }

    @Test
    void olderNodeIsRetriedWithoutTheFieldAndRemembered() {
        coordinator.respondWith(LegacyNodesTest::older);

        assertThat(inquire()).isPresent();
        assertThat(inquire()).isPresent();

        assertThat(coordinator.requests()).hasSize(3);
        assertThat(requestsThatNameTheParticipant()).isOne();
    }

    @Test
    void nodeThatRejectsBothFormsIsNotRememberedAsOlder() {
        coordinator.respondWith(request -> new StubCoordinator.Response(400, INVALID));

        assertThat(inquire()).isEmpty();
        assertThat(inquire()).isEmpty();

        assertThat(requestsThatNameTheParticipant()).isEqualTo(2);
    }

    @Test
    void upgradedNodeGetsTheParticipantNameAgain() {
        AtomicLong now = new AtomicLong(Long.MAX_VALUE - 7);
        LegacyNodes older = new LegacyNodes(now::get);
        Endpoint node = Endpoint.of(URI.create("http://older"));
        var refused = CompletableFuture.<RequestResult>completedFuture(new RequestResult.Responded(400, INVALID));
        var responded = CompletableFuture.<RequestResult>completedFuture(new RequestResult.Responded(200, OUTCOME));

        assertThat(older.withFallback(node, refused, () -> responded).join()).isEqualTo(responded.join());
        assertThat(older.contains(Endpoint.of(URI.create("http://other")))).isFalse();
        now.addAndGet(LegacyNodes.TTL.toNanos() - 1);
        assertThat(older.contains(node)).isTrue();
        now.incrementAndGet();
        assertThat(older.contains(node)).isFalse();
    }

    @Test
    void idFromTheFutureDoesNotKeepOtherBranchesFromTheirOutcomes() {
        String future = "7ZZZZZZZZZZZZZZZZZZZZZZZZZ";
        coordinator.respondWith(request -> request.body().contains(future)
                ? new StubCoordinator.Response(
                        400,
                        "{\"type\":\"urn:concordat:problem:id-from-the-future\",\"transaction\":\"" + future + "\"}")
                : new StubCoordinator.Response(200, OUTCOME));

        Optional<OutcomesResponse> response = client.outcomes(
                List.of(new Inquiry(future, "1", null, "bank-a"), new Inquiry(ID, "1", null, "bank-a")), BUDGET);

        assertThat(response.orElseThrow().outcomes())
                .extracting(BranchOutcome::transaction)
                .containsExactly(ID);
    }
}
