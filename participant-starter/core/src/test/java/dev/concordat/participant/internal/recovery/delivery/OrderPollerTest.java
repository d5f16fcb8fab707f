package dev.concordat.participant.internal.recovery.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class OrderPollerTest {

    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Response CLOSED = new Response(0, "");

    private final StubCoordinator first = new StubCoordinator();
    private final StubCoordinator second = new StubCoordinator();
    private final BlockingQueue<Response> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> slowOrder = new CompletableFuture<>();
    private final OrderPoller poller = new OrderPoller(
            TestClients.of(TestClients.settings(
                            List.of(URI.create(first.url()), URI.create(second.url())), null, LIMIT, LIMIT, LIMIT))
                    .polls(),
            new ParticipantName("bank"),
            "i-1",
            this::execute);

    OrderPollerTest() {
        first.scriptPolls();
        second.scriptPolls();
        first.respondWith(this::respond);
        second.respondWith(this::respond);
    }

    @AfterEach
    void stop() throws InterruptedException {
        slowOrder.complete(null);
        poller.stop(Duration.ZERO);
        first.close();
        second.close();
    }

    private List<BranchResult> execute(PollOrder order) {
        if (order.id().equals("slow")) {
            slowOrder.join();
        } else if (order.id().equals("broken")) {
            throw new IllegalStateException("broken");
        }
        return List.of(new BranchResult("T", "1", "done", null));
    }

    private Response respond(StubCoordinator.Request request) {
        try {
            return request.body().contains("timeout")
                    ? Objects.requireNonNullElse(responses.poll(LIMIT.toSeconds(), TimeUnit.SECONDS), CLOSED)
                    : new Response(200, "{}");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CLOSED;
        }
    }

    private static Response order(String id) {
        return new Response(
                200,
                JSON.writeValueAsString(new PollResponse(new PollOrder(id, "commit", "concordat", List.of(), null))));
    }

    private static List<PollRequest> polls(StubCoordinator at) {
        return at.requests().stream()
                .map(request -> JSON.readValue(request.body(), PollRequest.class))
                .toList();
    }

    private static PollRequest report(StubCoordinator at, String order) {
        return await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(5))
                .until(
                        () -> polls(at).stream()
                                .filter(poll -> order.equals(poll.order()))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    @Test
    void anOrderCostsOneRequest() {
        poller.start();

        for (int i = 0; i < 10; i++) {
            responses.add(order("o" + i));
            assertThat(report(first, "o" + i).results()).hasSize(1);
        }

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(polls(first))
                        .as("two open polls and ten reports")
                        .hasSize(12));
    }

    @Test
    void slowOrderBlocksNoOther() {
        poller.start();
        responses.add(order("slow"));
        responses.add(order("quick"));

        assertThat(report(first, "quick").results()).hasSize(1);
        assertThat(polls(first)).noneMatch(poll -> "slow".equals(poll.order()));
    }

    @Test
    void aLostResponseIsFollowedByAPollOfTheSameSlotAtTheNextNode() {
        first.respondWith(request -> CLOSED);

        poller.start();

        await().atMost(LIMIT).until(() -> !polls(second).isEmpty());
        assertThat(polls(first)).containsOnly(polls(second).get(0));
    }

    @Test
    void resultsAreSentAgainWhenTheirRequestFails() {
        first.respondWith(request -> request.body().contains("results") ? CLOSED : respond(request));
        responses.add(order("a"));

        poller.start();

        assertThat(report(second, "a").results()).hasSize(1);
    }

    @Test
    void anOrderThatThrowsIsReportedWithoutResults() {
        responses.add(order("broken"));

        poller.start();

        assertThat(report(first, "broken").results()).isEmpty();
    }

    @Test
    void aNewLeaderGetsAPollWhileTheOldOneHangs() {
        poller.start();
        await().atMost(LIMIT).until(() -> polls(first).size() == 1);

        poller.reconnect();

        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(polls(first)).extracting(PollRequest::slot).containsExactly(0, 1));
    }

    @Test
    void aProbeFetchesTheOrderFromAnotherNodeAndPollingMovesThere() {
        first.respondWith(request -> {
            slowOrder.join();
            return CLOSED;
        });
        responses.add(order("a"));
        poller.start();
        await().atMost(LIMIT).until(() -> polls(first).size() == 1);

        poller.probe();

        assertThat(report(second, "a").results()).hasSize(1);
        assertThat(polls(second).get(0).idle()).isTrue();
    }

    @Test
    void stoppingWaitsForTheResultsOfAnOrderInProgress() throws InterruptedException {
        responses.add(order("slow"));
        poller.start();
        await().atMost(LIMIT).until(() -> polls(first).size() == 2);
        var unused = slowOrder.completeOnTimeout(null, 100, TimeUnit.MILLISECONDS);

        poller.stop(LIMIT);

        assertThat(polls(first)).anyMatch(poll -> "slow".equals(poll.order()));
    }
}
