package dev.concordat.participant.internal.spring.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Tests that work scheduled inside a transaction cannot write while the transaction is open, on any thread. */
class SchedulersTest {

    private final BranchScope scope = TestDefaults.scope(
            TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
            BranchRegistry.ofInitiator(new ParticipantName("travel"), false),
            Duration.ofSeconds(20),
            System::nanoTime);
    private final ScheduledExecutorService threads = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    private void assertRejectsWrites(TaskScheduler scheduler) throws Exception {
        new ExecutorPostProcessor(Set::of).postProcessAfterInitialization(scheduler, "scheduler");
        assertThat(strayed(scheduler)).as("its threads are there already").isEmpty();
        BranchScope.Binding binding = scope.bind();
        try {
            assertThat(strayed(scheduler)).containsSame(scope);
        } finally {
            binding.close();
        }
    }

    private static Optional<BranchScope> strayed(TaskScheduler scheduler) throws Exception {
        CompletableFuture<Optional<BranchScope>> seen = new CompletableFuture<>();
        var unused = scheduler.schedule(() -> seen.complete(ThreadBinding.strayThreadOrigin()), Instant.now());
        return seen.get(20, TimeUnit.SECONDS);
    }

    @Test
    void threadPoolSchedulerRefusesWrites() throws Exception {
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.initialize();
        try {
            assertRejectsWrites(scheduler);
        } finally {
            scheduler.shutdown();
        }
    }

    @Test
    void schedulerOnACustomExecutorRefusesWrites() throws Exception {
        assertRejectsWrites(new ConcurrentTaskScheduler(threads));
    }
}
