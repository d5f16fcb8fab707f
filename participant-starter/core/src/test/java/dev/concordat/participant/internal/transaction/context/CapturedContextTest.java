package dev.concordat.participant.internal.transaction.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class CapturedContextTest {

    private final ExecutorService pool = Executors.newFixedThreadPool(2);
    private final CountDownLatch gate = new CountDownLatch(1);
    private final BranchScope scope = scope(Duration.ofSeconds(20));

    private static BranchScope scope(Duration timeLeft) {
        return new BranchScope(
                TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
                BranchRegistry.ofInitiator(new ParticipantName("travel"), false),
                timeLeft,
                System::nanoTime,
                new TransactionRules(true, PrepareMode.ON_REQUEST),
                OwningCluster.STANDARD);
    }

    @AfterEach
    void stop() {
        gate.countDown();
        pool.shutdownNow();
    }

    @Test
    void wrappedWorkRunsInTheScopeOnAnyThreadAndRestoresIt() throws Exception {
        Callable<Optional<BranchScope>> work;
        try (BranchScope.Binding bound = scope.bind()) {
            work = GlobalTransactionContext.wrap((Callable<Optional<BranchScope>>) BranchScope::current);
        }

        assertThat(pool.submit(work).get()).containsSame(scope);
        assertThat(pool.submit(BranchScope::current).get()).isEmpty();
    }

    @Test
    void wrappedExecutorRunsEachTaskInItsSubmittersScope() throws Exception {
        ExecutorService carrying = GlobalTransactionContext.wrap(Executors.newSingleThreadExecutor());
        BranchScope other = scope(Duration.ofSeconds(20));
        Future<Optional<BranchScope>> first;
        Future<Optional<BranchScope>> second;
        try (BranchScope.Binding bound = scope.bind()) {
            first = carrying.submit(BranchScope::current);
        }
        try (BranchScope.Binding bound = other.bind()) {
            second = carrying.submit(BranchScope::current);
        }

        assertThat(first.get()).containsSame(scope);
        assertThat(second.get()).containsSame(other);
        assertThat(carrying.submit(BranchScope::current).get()).isEmpty();
        assertThat(carrying.submit(ThreadBinding::strayThreadOrigin).get()).isEmpty();
        carrying.shutdownNow();
    }

    @Test
    void scopeWaitsForSubmittedWorkThatHasNotStarted() throws Exception {
        FutureTask<Void> work;
        try (BranchScope.Binding bound = scope.bind()) {
            work = new FutureTask<>(GlobalTransactionContext.wrap(() -> null));
        }
        Future<?> waiting = pool.submit(() -> scope.tasks().awaitAll());
        assertThatThrownBy(() -> waiting.get(100, TimeUnit.MILLISECONDS)).isInstanceOf(Exception.class);

        work.run();

        waiting.get(5, TimeUnit.SECONDS);
        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    @Test
    void scopeWaitsForWorkSubmittedByOtherWork() throws Exception {
        CountDownLatch inner = new CountDownLatch(1);
        try (BranchScope.Binding bound = scope.bind()) {
            pool.execute(GlobalTransactionContext.wrap(() -> pool.execute(GlobalTransactionContext.wrap(() -> {
                await().atMost(5, TimeUnit.SECONDS).until(() -> gate.getCount() == 0);
                inner.countDown();
            }))));
        }
        gate.countDown();

        scope.tasks().awaitAll();

        assertThat(inner.getCount()).isZero();
        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    @Test
    void workUnfinishedAtTheTimeoutForcesAnAbortAndIsNamed() {
        BranchScope shortTimeout = scope(Duration.ofMillis(50));
        try (BranchScope.Binding bound = shortTimeout.bind()) {
            Runnable never = GlobalTransactionContext.wrap(() -> {});
            assertThat(never).isNotNull();
            pool.execute(GlobalTransactionContext.wrap(this::waitForGate));
        }

        shortTimeout.tasks().awaitAll();

        assertThat(shortTimeout.branches().rollbackCause().map(AbortCause::reason))
                .hasValue("unfinished-work");
        assertThat(shortTimeout
                        .branches()
                        .rollbackCause()
                        .map(AbortCause::detail)
                        .orElse(""))
                .contains("2 in total")
                .contains("CapturedContextTest.workUnfinishedAtTheTimeout")
                .contains("(not started)")
                .contains("GlobalTransactionContext.outside");
    }

    @Test
    void aTaskThatTheExecutorRejectsIsNotWaitedFor() {
        pool.shutdown();
        try (BranchScope.Binding bound = scope.bind()) {
            ExecutorService carrying = GlobalTransactionContext.wrap(pool);
            assertThatThrownBy(() -> carrying.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        }

        scope.tasks().awaitAll();

        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    @Test
    void tasksDiscardedByAShutdownAreNotWaitedFor() throws Exception {
        ExecutorService one = Executors.newSingleThreadExecutor();
        CountDownLatch busy = new CountDownLatch(1);
        one.execute(() -> {
            busy.countDown();
            waitForGate();
        });
        busy.await();
        ExecutorService carrying = GlobalTransactionContext.wrap(one);
        try (BranchScope.Binding bound = scope.bind()) {
            carrying.execute(() -> {});
        }

        List<Runnable> never = carrying.shutdownNow();
        scope.tasks().awaitAll();

        assertThat(never).hasSize(1);
        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    @Test
    void taskCancelledBeforeItStartsIsNotAwaitedAndCannotStart() {
        CapturedContext snapshot;
        try (BranchScope.Binding bound = scope.bind()) {
            snapshot = CapturedContext.capture().orElseThrow();
        }
        FutureTask<Void> cancelled = new FutureTask<>(() -> null);
        snapshot.watch(cancelled);
        cancelled.cancel(false);

        scope.tasks().awaitAll();
        scope.branches().seal();

        assertThat(scope.branches().rollbackCause()).isEmpty();
        try (BranchScope.Binding late = snapshot.begin()) {
            assertThatThrownBy(() -> scope.branches().local().open()).hasMessageContaining("has already ended");
        }
    }

    @Test
    void workThatStartsAfterTheEndFindsAClosedScope() {
        AtomicReference<@Nullable Throwable> refusal = new AtomicReference<>();
        Runnable work;
        try (BranchScope.Binding bound = scope.bind()) {
            work = GlobalTransactionContext.wrap(() -> refusal.set(catchThrowable(
                    () -> BranchScope.current().orElseThrow().branches().calls().open())));
        }
        work.run();
        assertThat(refusal.get()).isNull();
        scope.tasks().awaitAll();
        scope.branches().seal();

        work.run();

        assertThat(refusal.get()).hasMessageContaining("no more work can join it");
    }

    @Test
    void waitingTaskDoesNotWaitForItself() {
        CapturedContext snapshot;
        try (BranchScope.Binding bound = scope.bind()) {
            snapshot = CapturedContext.capture().orElseThrow();
        }
        try (BranchScope.Binding own = snapshot.begin()) {
            scope.tasks().awaitAll();
        }
        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    @Test
    void anInterruptEndsTheWaitingAndStaysSet() {
        try (BranchScope.Binding bound = scope.bind()) {
            assertThat(GlobalTransactionContext.wrap(() -> {})).isNotNull();
        }
        Thread.currentThread().interrupt();

        scope.tasks().awaitAll();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(scope.branches().rollbackCause()).isPresent();
    }

    @Test
    void optedOutWorkIsNeitherInTheScopeNorStray() throws Exception {
        try (BranchScope.Binding bound = scope.bind()) {
            Callable<Boolean> outside =
                    GlobalTransactionContext.outside(() -> BranchScope.current().isEmpty()
                            && ThreadBinding.strayThreadOrigin().isEmpty());
            FutureTask<Boolean> task = new FutureTask<>(outside);
            new Thread(task).start();
            assertThat(task.get()).isTrue();
            assertThat(outside.call()).isTrue();
            assertThat(BranchScope.current()).containsSame(scope);
        }
    }

    @Test
    void librariesThatSetAndResetContextsInPairsLeaveNothingBehind() {
        BranchScope other = scope(Duration.ofSeconds(20));
        try (BranchScope.Binding bound = scope.bind()) {
            ThreadBinding.switchTo(scope);
            ThreadBinding.switchTo(other);
            assertThat(BranchScope.current()).containsSame(other);
            ThreadBinding.switchTo(null);
            assertThat(BranchScope.current()).isEmpty();
            ThreadBinding.switchTo(other);
            ThreadBinding.switchTo(scope);
            assertThat(BranchScope.current()).containsSame(scope);
            other.tasks().awaitAll();
            scope.tasks().awaitAll();
        }
        assertThat(BranchScope.current()).isEmpty();
        assertThat(other.branches().rollbackCause()).isEmpty();
        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    private void failedAfter(Runnable work) {
        try (BranchScope.Binding bound = scope.bind()) {
            CapturedContext snapshot = CapturedContext.capture().orElseThrow();
            FutureTask<Void> task = new FutureTask<>(
                    () -> {
                        try (BranchScope.Binding binding = snapshot.beginTask()) {
                            work.run();
                            snapshot.onFailure(new IllegalStateException("no mail"));
                        }
                    },
                    null);
            pool.execute(task);
            assertThat(task).succeedsWithin(Duration.ofSeconds(10));
        }
    }

    @Test
    void failureBeforeParticipatingDoesNotAbortDespiteOtherWork() {
        failedAfter(() -> {
            Future<?> other = pool.submit(() -> scope.branches().calls().open());
            assertThat(other).succeedsWithin(Duration.ofSeconds(10));
        });

        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    @Test
    void uncaughtFailureAbortsEvenBeforeParticipating() {
        try (BranchScope.Binding bound = scope.bind()) {
            CapturedContext.capture().orElseThrow().onUncaughtFailure(new IllegalStateException("no mail"));
        }

        assertThat(scope.branches().rollbackCause().map(AbortCause::reason)).contains("failed-work");
    }

    @Test
    void failureAfterParticipatingForcesAnAbort() {
        failedAfter(() -> scope.branches().calls().open());

        assertThat(scope.branches().rollbackCause().map(AbortCause::reason)).contains("failed-work");
    }

    @Test
    void workOnALibraryThreadIsAttributedToAnyTask() {
        failedAfter(() -> {
            Future<?> library = pool.submit(() -> {
                ThreadBinding.switchTo(scope);
                scope.branches().calls().open();
                ThreadBinding.switchTo(null);
            });
            assertThat(library).succeedsWithin(Duration.ofSeconds(10));
        });

        assertThat(scope.branches().rollbackCause().map(AbortCause::reason)).contains("failed-work");
    }

    @Test
    void scopeWaitsForALibraryThreadThatAdoptedIt() throws Exception {
        CountDownLatch adopted = new CountDownLatch(1);
        Future<?> library = pool.submit(() -> {
            ThreadBinding.switchTo(scope);
            adopted.countDown();
            waitForGate();
            ThreadBinding.switchTo(null);
        });
        adopted.await();
        Future<?> waiting = pool.submit(() -> scope.tasks().awaitAll());
        assertThatThrownBy(() -> waiting.get(100, TimeUnit.MILLISECONDS)).isInstanceOf(Exception.class);

        gate.countDown();

        waiting.get(5, TimeUnit.SECONDS);
        library.get();
        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    private void waitForGate() {
        try {
            assertThat(gate.await(10, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
