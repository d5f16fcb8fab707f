package dev.concordat.participant.internal.transaction.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ContextlessWorkTest {

    private final ExecutorService pool = Executors.newSingleThreadExecutor();
    private final AtomicInteger stackReads = new AtomicInteger();

    @AfterEach
    void stopPool() {
        pool.shutdownNow();
    }

    @Test
    void warnModeCountsABeginAndLetsItRun() {
        ContextlessWork work = new ContextlessWork(ContextlessWork.Mode.WARN, true, new CallSites(List.of()));

        runTransactionThatSubmitsABegin(work);

        assertThat(work.count()).isOne();
    }

    @Test
    void findsTheSubmitterOfABeginOnItsStack() {
        ContextlessWork work = ContextlessWork.rejecting();

        assertThatThrownBy(() -> runTransactionThatSubmitsABegin(work))
                .hasMessageContaining("a separate global transaction");
        assertThat(stackReads).hasValue(1);
    }

    @Test
    void warningDoesNotFailTheConsistentReadThatSubmittedTheTask() {
        ContextlessWork work = ContextlessWork.rejecting();
        SnapshotHeader snapshot = new SnapshotHeader("cut", List.of(), Duration.ofMinutes(1), false);
        BranchScope read = BranchScope.ofSnapshot(snapshot, System::nanoTime);
        CompletableFuture.runAsync(() -> {}, pool).join();

        try (BranchScope.Binding binding = read.bind()) {
            CompletableFuture.runAsync(() -> work.warnIfNotAtomic("a message"), pool)
                    .join();
        }

        assertThat(work.count()).isOne();
        assertThat(read.branches().rollbackCause()).isEmpty();
    }

    private void runTransactionThatSubmitsABegin(ContextlessWork work) {
        // A pool thread that the transaction itself starts would be rejected as a stray thread.
        CompletableFuture.runAsync(() -> {}, pool).join();
        CompletableFuture.runAsync(() -> submitBegin(work), task -> new WatchedThread(task).start())
                .join();
    }

    private void submitBegin(ContextlessWork work) {
        BranchScope scope = TestDefaults.scope(
                TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
                BranchRegistry.ofInitiator(new ParticipantName("travel"), false),
                Duration.ofMinutes(5),
                System::nanoTime);

        scope.setPolicy(ScopePolicy.DEFAULT, false);
        try (BranchScope.Binding binding = scope.bind()) {
            CompletableFuture.runAsync(() -> work.checkBegin(), pool).join();
        }
    }

    private final class WatchedThread extends Thread {

        WatchedThread(Runnable task) {
            super(task);
        }

        @Override
        public StackTraceElement[] getStackTrace() {
            stackReads.incrementAndGet();
            return super.getStackTrace();
        }
    }
}
