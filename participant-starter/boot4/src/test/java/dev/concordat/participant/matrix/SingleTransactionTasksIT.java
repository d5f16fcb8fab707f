package dev.concordat.participant.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests that a transaction aborts after refused work and after failed or abandoned tasks. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
@Tag("slow")
class SingleTransactionTasksIT {

    private final ExecutorService pool = Executors.newCachedThreadPool();
    private RunningMatrix matrix;
    private Ledger ledger;
    private Around around;
    private GlobalSteps global;
    private ThreadPoolTaskExecutor executor;
    private RestClient client;

    /** The ways to start a task that has a future. */
    enum Submission {
        ASYNC,
        SUBMIT,
        WRAPPED_EXECUTOR,
        WRAPPED_SUPPLIER,
        WRAPPED_RUNNABLE,
        RUN_ASYNC_ON_BEAN,
        REACTOR
    }

    @BeforeAll
    void start() {
        matrix = new RunningMatrix();
        ledger = matrix.bean(Ledger.class);
        around = matrix.bean(Around.class);
        global = matrix.bean(GlobalSteps.class);
        executor = matrix.bean(ThreadPoolTaskExecutor.class);
        client = matrix.bean(RestClient.Builder.class).build();
    }

    @AfterAll
    void stop() {
        pool.shutdownNow();
        matrix.close();
    }

    @BeforeEach
    void clear() {
        matrix.clear();
    }

    private Future<?> submit(Submission submission, Runnable work) {
        return switch (submission) {
            case ASYNC -> around.async(work);
            case SUBMIT -> executor.submit(work);
            case WRAPPED_EXECUTOR -> GlobalTransactionContext.wrap(pool).submit(work);
            case WRAPPED_SUPPLIER ->
                CompletableFuture.supplyAsync(
                        GlobalTransactionContext.wrapSupplier(() -> {
                            work.run();
                            return true;
                        }),
                        pool);
            case WRAPPED_RUNNABLE -> CompletableFuture.runAsync(GlobalTransactionContext.wrap(work), pool);
            case RUN_ASYNC_ON_BEAN -> CompletableFuture.runAsync(work, executor);
            case REACTOR ->
                Mono.fromRunnable(work).subscribeOn(Schedulers.boundedElastic()).toFuture();
        };
    }

    private void post(String path) {
        client.post().uri(matrix.url(path)).retrieve().toBodilessEntity();
    }

    private void assertAborts(String reason, Runnable work) {
        assertThatThrownBy(() -> global.alone(work))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        aborted -> assertThat(aborted.reason())
                                .as(aborted.getMessage())
                                .isEqualTo(reason));
        assertThat(matrix.settledRows()).isEmpty();
    }

    private static void awaitMethodReturn() {
        BranchScope scope = BranchScope.current().orElseThrow();
        await().pollInSameThread().until(scope.tasks()::hasMethodReturned);
    }

    private static void pass(CountDownLatch latch) {
        await().pollInSameThread().until(() -> latch.getCount() == 0);
    }

    @ParameterizedTest
    @EnumSource
    void commitsTasksWhoseResultsAreAwaited(Submission submission) {
        for (int i = 0; i < 10; i++) {
            global.alone(() -> assertThat(catchThrowable(submit(submission, () -> ledger.write("a"))::get))
                    .isNull());
            assertThat(matrix.settledRows()).containsExactly("a");
            matrix.clear();
        }
    }

    @ParameterizedTest
    @EnumSource
    void abortsAfterAFailedCallInATaskWhoseFutureIsNeverRead(Submission submission) {
        assertAborts("failed-work", () -> {
            ledger.write("debit");
            var unused = submit(submission, () -> post("/missing"));
        });
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "RUN_ASYNC_ON_BEAN")
    void commitsWhenTheTaskCatchesItsFailure(Submission submission) {
        global.alone(() -> {
            ledger.write("a");
            Future<?> task = submit(submission, () -> assertThatThrownBy(() -> post("/missing")));
            assertThat(catchThrowable(task::get)).isNull();
        });

        assertThat(matrix.settledRows()).containsExactly("a");
    }

    @ParameterizedTest
    @EnumSource
    void abortsWhenATaskWritesAfterTheMethodHasReturned(Submission submission) {
        assertAborts("unfinished-work", () -> {
            ledger.write("fallback");
            var unused = submit(submission, () -> {
                awaitMethodReturn();
                ledger.write("late");
            });
        });
    }

    @Test
    void abortsWhenATimeoutCompletesTheFutureOfAWritingTask() {
        List<Function<CompletableFuture<Void>, Boolean>> ways = List.of(
                future -> future.completeExceptionally(new TimeoutException()),
                future -> future.complete(null),
                future -> future.cancel(false));
        for (var giveUp : ways) {
            CountDownLatch written = new CountDownLatch(1);
            CountDownLatch givenUp = new CountDownLatch(1);
            assertAborts("unfinished-work", () -> {
                CompletableFuture<Void> slow = around.async(() -> {
                    ledger.write("first choice");
                    written.countDown();
                    pass(givenUp);
                });
                pass(written);
                assertThat(giveUp.apply(slow)).isTrue();
                givenUp.countDown();
                await().pollInSameThread().until(() -> executor.getActiveCount() == 0);
                ledger.write("fallback");
            });
        }
    }

    @Test
    void commitsWithoutAnAbandonedTaskThatWritesNothing() {
        global.alone(() -> {
            ledger.write("a");
            var unused = around.async(SingleTransactionTasksIT::awaitMethodReturn);
        });

        assertThat(matrix.settledRows()).containsExactly("a");
    }

    @Test
    void stillAwaitsWorkWithoutAResult() {
        Runnable late = () -> {
            awaitMethodReturn();
            around.async(() -> ledger.write("late")).join();
        };
        global.alone(() -> {
            around.forgotten(late);
            executor.execute(late);
            executor.execute(GlobalTransactionContext.wrap(late));
        });

        assertThat(matrix.settledRows()).hasSize(3);
    }

    @Test
    void stillAwaitsTheFutureThatTheMethodReturns() {
        CompletableFuture<String> result = matrix.bean(Futures.class)
                .future(() -> around.async(() -> ledger.write("a")).thenApply(none -> "done"));

        assertThat(result).isCompletedWithValue("done");
        assertThat(matrix.settledRows()).containsExactly("a");
    }

    @Test
    void commitsATaskThatSignalsWithALatch() {
        CountDownLatch done = new CountDownLatch(1);
        global.alone(() -> {
            var unused = CompletableFuture.runAsync(
                    () -> {
                        ledger.write("a");
                        done.countDown();
                        awaitMethodReturn();
                    },
                    executor);
            pass(done);
        });

        assertThat(matrix.settledRows()).containsExactly("a");
    }

    @Test
    void abortsAfterASwallowedRefusal() {
        assertAborts("branch-refused", () -> {
            ledger.write("a");
            assertThatThrownBy(() -> matrix.bean(JdbcTemplate.class).execute("commit"));
        });
        assertAborts("branch-refused", () -> {
            ledger.write("a");
            assertThatThrownBy(() -> matrix.bean(Futures.class).never(() -> {}));
        });
    }

    @Test
    void abortsWhenAFallbackSwallowsTheRefusalOfACallee() {
        GlobalTransactionOptions early = GlobalTransactionOptions.DEFAULTS.withPrepare(Prepare.ON_RETURN);

        assertThatThrownBy(() -> matrix.bean(GlobalTransactionTemplate.class).execute(early, transaction -> {
                    ledger.write("order");
                    return assertThatThrownBy(() -> post("/bare/stock")).hasMessageContaining("409");
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContainingAll("branch-refused", "@Transactional");
        assertThat(matrix.settledRows()).isEmpty();
    }
}
