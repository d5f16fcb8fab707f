package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.coordinator.request.HedgeBudget;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how the thread of a request waits. */
class RequestRunnerWaitTest {

    private static final RequestResult REFUSED = new RequestResult.NotDelivered("503");

    private final AtomicInteger requests = new AtomicInteger();

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    private RequestResult run(Duration budget, IntFunction<CompletableFuture<RequestResult>> responses) {
        NodeSender nodeSender = new NodeSender() {
            @Override
            public CompletableFuture<RequestResult> send(int node, Duration timeout) {
                requests.incrementAndGet();
                return responses.apply(node);
            }

            @Override
            public void prefer(int from, int to) {}
        };
        URI url = URI.create("http://localhost:1");
        Duration minute = Duration.ofMinutes(1);
        return new RequestRunner(
                        nodeSender,
                        TestClients.settings(List.of(url), null, minute, minute, minute)
                                .timeouts(1),
                        new HedgeBudget(),
                        0,
                        RequestBudget.of(budget))
                .run();
    }

    @Test
    void anInterruptEndsTheRequestAndStaysSet() {
        Thread.currentThread().interrupt();

        RequestResult reply = run(Duration.ofSeconds(20), node -> new CompletableFuture<>());

        assertThat(reply)
                .isInstanceOfSatisfying(
                        RequestResult.Lost.class,
                        lost -> assertThat(lost.toString()).contains("interrupted"));
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void refusingNodesAreRetriedOnlyAfterAPause() {
        run(Duration.ofMillis(500), node -> CompletableFuture.completedFuture(REFUSED));

        assertThat(requests).hasValueBetween(2, 60);
    }
}
