package dev.concordat.participant.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.participant.testapp.StubCoordinator;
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
class OlderNodesTest {

    private static final String ID = "01JD7V9K2M3N4P5Q6R7S8T9VWX";
    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final String OUTCOME =
            "{\"outcomes\":[{\"transaction\":\"" + ID + "\",\"branch\":\"1\",\"outcome\":\"commit\"}]}";
    private static final String INVALID = "{\"type\":\"urn:concordat:problem:invalid-request\"}";

    private final StubCoordinator coordinator = new StubCoordinator();
    private final CoordinatorClient client = new CoordinatorClient(new CoordinatorSettings(
            List.of(URI.create(coordinator.url())), null, BUDGET, Duration.ofSeconds(5), Duration.ofSeconds(5)));

    @AfterEach
    void stop() {
        coordinator.close();
    }

    private Optional<OutcomesResponse> ask() {
        return client.outcomes(List.of(new Inquiry(ID, "1", null, "bank-a")), BUDGET);
    }

    private static StubCoordinator.Answer older(StubCoordinator.Request request) {
        return request.body().contains("participant")
                ? new StubCoordinator.Answer(400, INVALID)
                : new StubCoordinator.Answer(200, OUTCOME);
    }

    private long requestsThatNameTheParticipant() {
        return coordinator.requests().stream()
                .filter(request -> request.body().contains("\"participant\":\"bank-a\""))
                .count();
    }

    @Test
    void inquiryNamesTheParticipant() {
        coordinator.behave(request -> new StubCoordinator.Answer(200, OUTCOME));

        assertThat(ask()).isPresent();
        assertThat(requestsThatNameTheParticipant()).isOne();
        assertThat(coordinator.requests()).hasSize(1);
    }

    @Test
    void olderNodeIsRetriedWithoutTheFieldAndRemembered() {
        coordinator.behave(OlderNodesTest::older);

        assertThat(ask()).isPresent();
        assertThat(ask()).isPresent();

        assertThat(coordinator.requests()).hasSize(3);
        assertThat(requestsThatNameTheParticipant()).isOne();
    }

    @Test
    void nodeThatRejectsBothFormsIsNotRememberedAsOlder() {
        coordinator.behave(request -> new StubCoordinator.Answer(400, INVALID));

        assertThat(ask()).isEmpty();
        assertThat(ask()).isEmpty();

        assertThat(requestsThatNameTheParticipant()).isEqualTo(2);
    }

    @Test
    void upgradedNodeGetsTheParticipantNameAgain() {
        AtomicLong now = new AtomicLong(Long.MAX_VALUE - 7);
        OlderNodes older = new OlderNodes(now::get);
        Endpoint node = Endpoint.of(URI.create("http://older"));
        var refused = CompletableFuture.<RequestResult>completedFuture(new RequestResult.Answered(400, INVALID));
        var answered = CompletableFuture.<RequestResult>completedFuture(new RequestResult.Answered(200, OUTCOME));

        assertThat(older.ask(node, refused, () -> answered).join()).isEqualTo(answered.join());
        assertThat(older.contains(Endpoint.of(URI.create("http://other")))).isFalse();
        now.addAndGet(OlderNodes.MEMORY.toNanos() - 1);
        assertThat(older.contains(node)).isTrue();
        now.incrementAndGet();
        assertThat(older.contains(node)).isFalse();
    }
}
