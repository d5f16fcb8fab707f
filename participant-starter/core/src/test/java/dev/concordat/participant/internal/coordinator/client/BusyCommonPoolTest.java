package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.coordinator.request.CommitBatchPlan;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Ports;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests the client while the common pool is busy. The pool belongs to the application: in a parallel stream of
 * transactions, all of its threads wait for their commits.
 */
@Isolated("keeps every thread of the common pool")
class BusyCommonPoolTest {

    private static final Duration BUDGET = Duration.ofSeconds(10);
    private static final TransactionId TRANSACTION = TransactionId.parse("01JD7V9K2M3N4P5Q6R7S8T9VWX");

    /** More tasks than the pool has threads, including those that it may have added for earlier tests. */
    private static final int TASKS = 1_000;

    private final Semaphore finished = new Semaphore(0);

    @BeforeEach
    void blockCommonPool() {
        for (int i = 0; i < TASKS; i++) {
            ForkJoinPool.commonPool().execute(finished::acquireUninterruptibly);
        }
        await().until(() -> finished.getQueueLength() >= ForkJoinPool.getCommonPoolParallelism());
    }

    @AfterEach
    void releaseCommonPool() {
        finished.release(TASKS);
    }

    @Test
    void decisionIsReceived() {
        try (StubCoordinator coordinator = new StubCoordinator()) {
            CommitReply reply = clientOf(coordinator.url()).commit(TRANSACTION, List.of(), BUDGET, BUDGET, true, null);

            assertThat(reply).isInstanceOf(CommitReply.Committed.class);
        }
    }

    @Test
    void connectionFailureIsDetected() {
        CommitReply reply = clientOf("http://127.0.0.1:" + Ports.free())
                .commit(TRANSACTION, List.of(), BUDGET, Duration.ofSeconds(1), true, null);

        assertThat(reply).isInstanceOf(CommitReply.NothingDecided.class);
    }

    @Test
    void commitIsNotBlockedByAHangingRequest() {
        AtomicInteger sent = new AtomicInteger();
        CommitBatcher groups = new CommitBatcher(
                CommitBatchPlan.MAX_IN_FLIGHT,
                System::nanoTime,
                (path, body, headers, timeout) -> new CompletableFuture<>(),
                new ClientThreads()::schedule);
        CommitBatcher.SingleRequest hangs = new CommitBatcher.SingleRequest(1, "", BUDGET, () -> {
            sent.incrementAndGet();
            return new CompletableFuture<RequestResult>();
        });

        for (int i = 0; i < 2; i++) {
            var unused = groups.submit(new GroupedCommit(TRANSACTION.value(), List.of(), null, null), hangs);
        }

        await().atMost(BUDGET).until(() -> sent.get() == 2);
    }

    private static CoordinatorClient clientOf(String url) {
        return TestClients.of(TestClients.settings(List.of(URI.create(url)), null, BUDGET, BUDGET, BUDGET));
    }
}
