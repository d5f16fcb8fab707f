package dev.concordat.participant.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.StrayThreadException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.OpenTasks;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Tests which threads a global transaction propagates to, which work it waits for, and how propagations behave. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ThreadsIT {

    private RunningMatrix matrix;
    private Ledger ledger;
    private Around around;
    private GlobalSteps global;
    private Futures futures;

    @BeforeAll
    void start() {
        startWith();
    }

    private void startWith(String... properties) {
        matrix = new RunningMatrix(properties);
        ledger = matrix.bean(Ledger.class);
        around = matrix.bean(Around.class);
        global = matrix.bean(GlobalSteps.class);
        futures = matrix.bean(Futures.class);
    }

    @AfterAll
    void stop() {
        matrix.close();
    }

    @BeforeEach
    void clear() {
        matrix.clear();
    }

    /** Asserts that the work runs in the transaction, and is rolled back when the transaction fails afterwards. */
    private void assertJoins(Runnable submission) {
        global.alone(submission);
        assertThat(matrix.settledRows()).isNotEmpty();
        matrix.clear();

        assertThatThrownBy(() -> global.alone(() -> {
                    submission.run();
                    throw new IllegalStateException("after all");
                }))
                .hasMessage("after all");
        assertThat(matrix.settledRows()).isEmpty();
    }

    @Test
    void anAsyncMethodJoinsItsCallersTransaction() {
        assertJoins(() -> around.async(() -> ledger.write("a")).join());
    }

    @Test
    void asyncMethodJoinsOnAnExistingThreadOfAJdkPool() {
        around.asyncOnForeignPool(() -> {}).join();

        assertJoins(() -> around.asyncOnForeignPool(() -> ledger.write("a")).join());
    }

    @Test
    void decisionWaitsForFireAndForgetWork() {
        CountDownLatch returned = new CountDownLatch(1);

        global.alone(() -> {
            around.forgotten(() -> {
                await(returned);
                ledger.write("late");
            });
            returned.countDown();
        });

        assertThat(matrix.settledRows()).containsExactly("late");
        assertThat(matrix.coordinator().decisions())
                .singleElement()
                .satisfies(request -> assertThat(request.path()).endsWith("/commit"));
    }

    @Test
    void unobservedAsyncFailureAborts() {
        for (Runnable submission : fireAndForget(() -> {
            ledger.write("b");
            fail();
        })) {
            assertThatThrownBy(() -> global.alone(() -> {
                        ledger.write("a");
                        submission.run();
                    }))
                    .isInstanceOf(GlobalTransactionAbortedException.class)
                    .hasMessageContaining("the call was refused");
            assertThat(matrix.settledRows()).isEmpty();
        }
    }

    private List<Runnable> fireAndForget(Runnable work) {
        return List.of(
                () -> around.forgotten(work),
                () -> matrix.bean(ThreadPoolTaskExecutor.class).execute(work));
    }

    @Test
    void failureReportedByAFutureIsLeftToTheCaller() {
        global.alone(() -> {
            ledger.write("a");
            assertThatThrownBy(() -> around.async(ThreadsIT::fail).join()).hasMessageContaining("the call was refused");
            assertThatThrownBy(() -> matrix.bean(ThreadPoolTaskExecutor.class)
                            .submit(ThreadsIT::fail)
                            .get())
                    .hasMessageContaining("the call was refused");
        });

        assertThat(matrix.settledRows()).containsExactly("a");
    }

    @Test
    void executorBeanPropagatesTheTransactionToExistingThreads() throws Exception {
        ThreadPoolTaskExecutor executor = matrix.bean(ThreadPoolTaskExecutor.class);
        executor.submit(() -> {}).get();

        assertJoins(() ->
                CompletableFuture.runAsync(() -> ledger.write("a"), executor).join());
    }

    @Test
    void eightConcurrentTasksShareOneBranch() {
        ThreadPoolTaskExecutor executor = matrix.bean(ThreadPoolTaskExecutor.class);

        global.alone(() -> {
            for (int i = 0; i < 8; i++) {
                int number = i;
                executor.execute(() -> ledger.write("row" + number));
            }
        });

        assertThat(matrix.coordinator().decisions())
                .singleElement()
                .satisfies(request -> assertThat(request.body().split("\"vote\":\"prepared\"", -1))
                        .hasSize(2));
        assertThat(matrix.settledRows()).hasSize(8);
    }

    @Test
    void wrappedWorkJoinsOnAnyThread() {
        assertJoins(() -> CompletableFuture.supplyAsync(GlobalTransactionContext.wrapSupplier(() -> {
                    ledger.write("a");
                    return "a";
                }))
                .join());
        matrix.clear();
        ExecutorService foreign = GlobalTransactionContext.wrap(matrix.bean(ExecutorService.class));
        assertJoins(() -> join(foreign.submit(() -> ledger.write("b"))));
    }

    @Test
    void reactorPropagatesTheTransactionToItsThreads() {
        assertJoins(() -> Mono.fromRunnable(() -> ledger.write("a"))
                .subscribeOn(Schedulers.boundedElastic())
                .block());
    }

    @Test
    void callsJoinedByFlatMapParticipateWithoutAnyProperty() {
        assertJoins(() -> post("debit").flatMap(response -> post("credit")).block());
        assertJoins(() ->
                post("debit").flatMap(response -> post("credit")).toFuture().join());
    }

    @Test
    void blockingOnASharedPipelineParticipates() {
        assertJoins(
                () -> post("debit").flatMap(response -> post("credit")).share().block());
    }

    @Test
    void stagesOfAPipelinesFutureParticipate() {
        Mono<String> onAnotherThread = Mono.fromCallable(() -> write("b")).subscribeOn(Schedulers.boundedElastic());

        assertJoins(() -> {
            Sinks.One<String> start = Sinks.one();
            CompletableFuture<String> last = start.asMono()
                    .flatMap(this::post)
                    .toFuture()
                    .thenCompose(response -> onAnotherThread.toFuture())
                    .thenCompose(text -> post("c").toFuture())
                    .thenApply(this::write);
            start.tryEmitValue("a").orThrow();
            last.join();
        });
    }

    private Mono<String> post(String text) {
        return matrix.bean(WebClient.Builder.class)
                .build()
                .post()
                .uri(matrix.url("/counter/" + text))
                .retrieve()
                .bodyToMono(String.class);
    }

    @Test
    void pipelinesParticipateWithAnyOperatorAndScheduler() {
        Mono<String> assembledOutside = Mono.delay(Duration.ofMillis(1))
                .publishOn(Schedulers.boundedElastic())
                .map(tick -> write("a"));

        assertJoins(assembledOutside::block);
        assertJoins(() -> assertThat(assembledOutside.flux().toStream()).hasSize(1));
        assertJoins(() -> Flux.just("a", "b")
                .parallel()
                .runOn(Schedulers.parallel())
                .map(this::write)
                .then()
                .block());
        assertJoins(() -> Mono.fromFuture(
                        () -> new CompletableFuture<String>().completeOnTimeout("a", 20, TimeUnit.MILLISECONDS))
                .map(this::write)
                .block());
    }

    @Test
    void subscriberThatRunsOnTheTransactionsThreadParticipates() {
        Sinks.Many<String> events = Sinks.many().multicast().directBestEffort();
        events.asFlux().contextWrite(context -> context.put("key", "value")).subscribe(this::write);

        assertJoins(() -> events.tryEmitNext("a").orThrow());
        assertJoins(() -> Mono.fromCallable(() -> write("b"))
                .contextWrite(context -> context.put("key", "value"))
                .subscribe());
    }

    private void insertReturning() {
        matrix.bean(JdbcTemplate.class).queryForList("insert into card (text) values ('a') returning id");
    }

    private void serveOtherCaller(ExecutorService pool) {
        join(pool.submit(() -> ledger.write("other")));
    }

    private void startPoolAndWait(ExecutorService pool, CountDownLatch started, CountDownLatch otherIsDone) {
        global.alone(() -> {
            ledger.write("own");
            Thread worker =
                    CompletableFuture.supplyAsync(Thread::currentThread, pool).join();
            Awaitility.await().until(() -> worker.getState() == Thread.State.WAITING);
            started.countDown();
            await(otherIsDone);
        });
    }

    @Test
    void springCloudCircuitBreakerPropagatesTheTransaction() {
        CircuitBreaker bank = matrix.bean(CircuitBreakerFactory.class).create("bank");
        assertThat(bank.run(() -> "its thread is there")).isNotNull();

        assertJoins(() -> assertThat(bank.run(() -> write("a"))).isEqualTo("a"));
        assertJoins(() ->
                assertThat(bank.run(() -> write("b"), failure -> "fallback")).isEqualTo("b"));
    }

    @Test
    void workSkippedByAnOpenCircuitBreakerIsNotAwaited() {
        CircuitBreaker open = matrix.bean(CircuitBreakerFactory.class).create(PooledBreakers.OPEN);

        assertJoins(() -> assertThat(open.run(() -> write("never"), failure -> write("fallback")))
                .isEqualTo("fallback"));
    }

    private String write(String text) {
        ledger.write(text);
        return text;
    }

    @Test
    void bulkheadThreadPoolPropagatesTheTransaction() {
        around.inABulkhead(() -> {}).join();

        assertJoins(() -> around.inABulkhead(() -> ledger.write("a")).join());

        around.inABulkhead(() -> ledger.write("afterwards")).join();
        assertThat(matrix.settledRows()).containsExactly("afterwards");
    }

    @Test
    void strayThreadCannotWrite() {
        List<Throwable> refusals = new ArrayList<>();

        assertThatThrownBy(() -> global.alone(() -> {
                    ledger.write("own");
                    refusals.add(rootCause(onNewThread(() -> ledger.write("a"))));
                    refusals.add(rootCause(onNewThread(() -> ledger.writeBare("b"))));
                    refusals.add(rootCause(onNewThread(() -> global.alone(() -> ledger.write("c")))));
                    assertThat(onNewThread(GlobalTransactionContext.outside(() -> ledger.write("named"))))
                            .isNull();
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("stray-thread");

        assertThat(refusals)
                .hasSize(3)
                .allSatisfy(refusal -> assertThat(refusal)
                        .isInstanceOf(StrayThreadException.class)
                        .hasMessageContaining("GlobalTransactionContext.wrap("));
        assertThat(matrix.settledRows()).containsExactly("named");
    }

    @Test
    void workThatDoesNotEndInTimeAbortsTheTransactionAndIsNamed() {
        CountDownLatch ended = new CountDownLatch(1);
        CompletableFuture<Throwable> late = new CompletableFuture<>();

        assertThatThrownBy(() -> futures.hurried(() -> {
                    ledger.write("a");
                    around.forgotten(() -> {
                        await(ended);
                        late.complete(catchThrowable(() -> ledger.write("late")));
                    });
                }))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        thrown -> assertThat(thrown.reason()).isEqualTo("unfinished-work"))
                .hasMessageContaining("ThreadsIT")
                .hasMessageContaining("1 in total");
        ended.countDown();

        assertThat(late.join()).isNotNull();
        assertThat(matrix.settledRows()).isEmpty();
    }

    @Test
    void responseWaitsForAsyncWorkAndReportsIt() {
        String branches = RestClient.create(matrix.url("/desk/a"))
                .post()
                .header(
                        "Concordat-Transaction",
                        "\"01J9ZZZZZZZZZZZZZZZZZZZZZZ\";timeout=20000;branch=\"1\";prepare=on-request;rules=single-transaction")
                .retrieve()
                .toBodilessEntity()
                .getHeaders()
                .getFirst("Concordat-Branches");

        assertThat(branches).contains("\"1\"").contains("instance=");
        matrix.client().order("prepare", "01J9ZZZZZZZZZZZZZZZZZZZZZZ", "1");
        assertThat(matrix.prepared()).isEqualTo(1);
    }

    @Test
    void theDecisionWaitsForTheFutureThatTheMethodReturns() throws Exception {
        assertThat(futures.future(() -> CompletableFuture.supplyAsync(GlobalTransactionContext.wrapSupplier(() -> {
                            ledger.write("a");
                            return "done";
                        })))
                        .get())
                .isEqualTo("done");

        assertThat(matrix.settledRows()).containsExactly("a");
    }

    @Test
    void aFutureThatFailsAbortsAndIsReturnedAsItIs() {
        CompletableFuture<String> failed = futures.future(() -> {
            ledger.write("a");
            return CompletableFuture.failedFuture(new IllegalStateException("later"));
        });

        assertThat(failed).isCompletedExceptionally();
        assertThat(matrix.coordinator().decisions())
                .singleElement()
                .satisfies(request -> assertThat(request.path()).endsWith("/abort"));
        assertThat(matrix.settledRows()).isEmpty();
    }

    @Test
    void aFutureThatIsNotDoneInTimeAborts() {
        assertThatThrownBy(() -> futures.hurriedFuture(() -> {
                    ledger.write("a");
                    return new CompletableFuture<>();
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("the future that hurriedFuture returned");
        assertThat(matrix.settledRows()).isEmpty();
    }

    @Test
    void requiresNewAlsoSuspendsTheLocalTransaction() {
        assertThatThrownBy(() -> global.alone(() -> ledger.writeAround("outer", () -> {
                    futures.requiresNew(() -> ledger.write("inner"));
                    throw new IllegalStateException("outer fails");
                })))
                .hasMessage("outer fails");

        assertThat(matrix.settledRows()).containsExactly("inner");
    }

    @Test
    void failedRequiresNewDoesNotAffectTheOuterTransaction() {
        global.alone(() -> ledger.writeAround(
                "outer",
                () -> assertThatThrownBy(() -> futures.requiresNew(() -> {
                            ledger.write("inner");
                            throw new IllegalStateException("inner fails");
                        }))
                        .hasMessage("inner fails")));

        assertThat(matrix.settledRows()).containsExactly("outer");
    }

    @Test
    void notSupportedSuspendsTheLocalTransactionAndKeepsItsWrites() {
        assertThatThrownBy(() -> global.alone(() -> ledger.writeAround("outer", () -> {
                    futures.notSupported(() -> ledger.writeBare("log"));
                    throw new IllegalStateException("outer fails");
                })))
                .hasMessage("outer fails");

        assertThat(matrix.settledRows()).containsExactly("log");
    }

    @Test
    void mandatoryNeverAndSupportsFollowTheCurrentTransaction() {
        Runnable inside = () -> assertThat(GlobalTransactionContext.current()).isPresent();
        Runnable outside = () -> assertThat(GlobalTransactionContext.current()).isEmpty();

        futures.supports(outside);
        futures.never(outside);
        futures.notSupported(outside);
        assertThatThrownBy(() -> futures.mandatory(inside)).isInstanceOf(IllegalTransactionStateException.class);
        global.alone(() -> {
            futures.supports(inside);
            futures.mandatory(inside);
            futures.notSupported(outside);
            inside.run();
        });
        assertAbortsAfterARefusal(() ->
                assertThatThrownBy(() -> futures.never(outside)).isInstanceOf(IllegalTransactionStateException.class));
    }

    @Test
    void noGlobalTransactionBeginsInsideAPlainLocalOne() {
        TransactionTemplate local = matrix.bean(TransactionTemplate.class);

        assertThatThrownBy(() -> local.executeWithoutResult(status -> global.alone(() -> ledger.write("a"))))
                .isInstanceOf(IllegalTransactionStateException.class)
                .hasMessageContainingAll(
                        "cannot begin inside a local one", "REQUIRES_NEW", "idempotencyKey", "sharedIdempotencyKey");
        assertThat(matrix.settledRows()).isEmpty();
    }

    @Test
    void outsideIsRejectedIfALocalTransactionWouldIncludeTheWrite() {
        assertAbortsAfterARefusal(() -> ledger.writeAround(
                "a",
                () -> assertThatThrownBy(() -> GlobalTransactionContext.outside(() -> ledger.writeBare("b"))
                                .run())
                        .isInstanceOf(IllegalTransactionStateException.class)
                        .hasMessageContaining("NOT_SUPPORTED")));

        assertThat(matrix.settledRows()).isEmpty();
    }

    private void assertAbortsAfterARefusal(Runnable work) {
        assertThatThrownBy(() -> global.alone(work))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("branch-refused");
    }

    /** Tests {@code concordat.threads.contextless-work=warn}. */
    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class ContextlessWorkAllowed {

        @BeforeAll
        void restart() {
            matrix.close();
            startWith("concordat.threads.contextless-work=warn");
        }

        @Test
        void writeWithoutAContextIsLoggedOnceAndCountedWhileATransactionIsOpen(CapturedOutput log) {
            String url = matrix.url("/none");
            ContextlessWork work = matrix.bean(ContextlessWork.class);
            long before = work.count();

            assertThat(Runner.JDK_POOL.run(ThreadsIT.this::insertReturning, url))
                    .isNull();
            assertThat(work.count()).isEqualTo(before);
            global.alone(() -> {
                assertThat(Runner.JDK_POOL.run(ThreadsIT.this::insertReturning, url))
                        .isNull();
                assertThat(Runner.COMMON_POOL.run(ThreadsIT.this::insertReturning, url))
                        .isNull();
                assertThat(Runner.JDK_POOL.run(() -> post("call").block(), url)).isNull();
                assertThat(Runner.JDK_POOL.run(
                                () -> matrix.bean(JdbcTemplate.class).queryForList("select 1"), url))
                        .isNull();
            });

            assertThat(matrix.settledRows()).hasSize(4);
            assertThat(work.count()).isEqualTo(before + 3);
            assertThat(log.getAll())
                    .containsOnlyOnce("work=a write, at=" + ThreadsIT.class.getName() + ".insertReturning(");
        }

        @Test
        void poolThreadThatATransactionStartedServesOtherCallers() {
            ExecutorService pool = Executors.newFixedThreadPool(1);
            CountDownLatch started = new CountDownLatch(1);
            CountDownLatch otherIsDone = new CountDownLatch(1);
            CompletableFuture<Void> transaction = CompletableFuture.runAsync(
                    () -> startPoolAndWait(pool, started, otherIsDone), task -> new Thread(task).start());
            await(started);

            try {
                serveOtherCaller(pool);
            } finally {
                otherIsDone.countDown();
                pool.shutdown();
            }

            join(transaction);
            assertThat(matrix.settledRows()).containsExactly("other", "own");
        }

        @Test
        void poolThreadThatATransactionStartedStillRejectsItsTasks() {
            ExecutorService pool = Executors.newFixedThreadPool(1);

            assertThatThrownBy(() -> global.alone(() -> {
                        join(pool.submit(() -> {}));
                        assertThatThrownBy(pool.submit(() -> ledger.write("a"))::get)
                                .hasCauseInstanceOf(StrayThreadException.class);
                    }))
                    .hasMessageContaining("stray-thread");
            pool.shutdown();

            assertThat(matrix.settledRows()).isEmpty();
        }

        @Test
        void scheduledWorkCannotWriteBeforeTheTransactionEnds() {
            ThreadPoolTaskScheduler scheduler = matrix.bean(ThreadPoolTaskScheduler.class);
            join(scheduler.submit(() -> {}));
            List<Throwable> refusals = new ArrayList<>();
            CountDownLatch ended = new CountDownLatch(1);
            CompletableFuture<Void> written = new CompletableFuture<>();

            assertThatThrownBy(() -> global.alone(() -> {
                        CompletableFuture<Throwable> refused = new CompletableFuture<>();
                        Object first = scheduler.schedule(
                                () -> refused.complete(catchThrowable(() -> ledger.write("early"))), Instant.now());
                        refusals.add(rootCause(refused.join()));
                        assertThat(first).isNotNull();
                        CompletableFuture<Void> begun = new CompletableFuture<>();
                        Object second = scheduler.schedule(
                                () -> {
                                    begun.complete(null);
                                    await(ended);
                                    ledger.write("afterwards");
                                    written.complete(null);
                                },
                                Instant.now());
                        begun.join();
                        assertThat(second).isNotNull();
                    }))
                    .isInstanceOf(GlobalTransactionAbortedException.class)
                    .hasMessageContaining("stray-thread");
            ended.countDown();
            written.join();

            assertThat(refusals).singleElement().isInstanceOf(StrayThreadException.class);
            assertThat(matrix.settledRows()).containsExactly("afterwards");
        }

        @Test
        void getWithoutAContextIsNotReadOnly() {
            assertThat(Runner.JDK_POOL.run(
                            () -> matrix.bean(RestClient.Builder.class)
                                    .build()
                                    .get()
                                    .uri(matrix.url("/write/a"))
                                    .retrieve()
                                    .toBodilessEntity(),
                            matrix.url("/none")))
                    .isNull();

            assertThat(matrix.bean(JdbcTemplate.class).queryForList("select text from note", String.class))
                    .containsExactly("a");
        }
    }

    /** Tests early prepare. */
    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @SuppressWarnings("JUnitMethodInvoked") // Repeats some of the enclosing tests in this mode.
    class WithEarlyPrepare {

        @BeforeAll
        void restart() {
            matrix.close();
            startWith();
            global = matrix.create(GlobalSteps.Early.class);
        }

        /** The server rejects a write outside a local transaction, so no branch has begun at that point. */
        @Test
        void unobservedRejectedWriteAborts() {
            for (Runnable submission : fireAndForget(() -> ledger.writeBare("b"))) {
                assertThatThrownBy(() -> global.alone(() -> {
                            ledger.write("a");
                            submission.run();
                        }))
                        .isInstanceOf(GlobalTransactionAbortedException.class);
                assertThat(matrix.settledRows()).isEmpty();
            }
        }

        @Test
        void sagaAbortsIfPartOfItsWorkIsMissing() {
            RestClient client = matrix.bean(RestClient.Builder.class).build();
            GlobalSteps.Early early = matrix.create(GlobalSteps.Early.class);
            Runnable caughtRefusal = () -> assertThatThrownBy(
                    () -> client.post().uri(matrix.url("/bare/b")).retrieve().toBodilessEntity());
            Runnable unreadFailure = () -> {
                var unused = around.async(() ->
                        client.post().uri(matrix.url("/missing")).retrieve().toBodilessEntity());
            };
            Runnable abandonedWrite = () -> {
                OpenTasks tasks = BranchScope.current().orElseThrow().tasks();
                var unused = around.async(() -> {
                    Awaitility.await().pollInSameThread().until(tasks::hasMethodReturned);
                    ledger.write("late");
                });
            };

            for (Runnable mistake : List.of(caughtRefusal, unreadFailure, abandonedWrite)) {
                assertThatThrownBy(() -> early.saga(mistake)).isInstanceOf(GlobalTransactionAbortedException.class);
                assertThat(matrix.settledRows()).isEmpty();
            }

            early.saga(() -> around.async(() -> ledger.write("awaited")).join());
            assertThat(matrix.settledRows()).containsExactly("awaited");
        }

        @Test
        void resultsWhoseWorkIsDoneAfterTheDecisionAreRefused() {

            assertThatThrownBy(() -> futures.hidden(() -> {
                        ledger.write("a");
                        return "a";
                    }))
                    .hasMessageContaining("returned a");
            assertThat(matrix.settledRows()).isEmpty();
        }

        @Test
        void eightConcurrentTasksAreEightBranchesOfOneCommit() {
            ThreadPoolTaskExecutor executor = matrix.bean(ThreadPoolTaskExecutor.class);

            global.alone(() -> {
                for (int i = 0; i < 8; i++) {
                    int number = i;
                    executor.execute(() -> ledger.write("row" + number));
                }
            });

            assertThat(matrix.coordinator().decisions())
                    .singleElement()
                    .satisfies(request -> assertThat(request.body().split("\"vote\":\"prepared\"", -1))
                            .hasSize(9));
            assertThat(matrix.settledRows()).hasSize(8);
        }

        @Test
        void responseWaitsForAsyncWorkAndReportsIt() {
            String branches = RestClient.create(matrix.url("/desk/a"))
                    .post()
                    .header(
                            "Concordat-Transaction",
                            "\"01J9ZZZZZZZZZZZZZZZZZZZZZZ\";timeout=20000;branch=\"1\";rules=single-transaction")
                    .retrieve()
                    .toBodilessEntity()
                    .getHeaders()
                    .getFirst("Concordat-Branches");

            assertThat(branches).contains("\"1\"").contains("vote=prepared");
            assertThat(matrix.prepared()).isEqualTo(1);
        }

        @Test
        void outsideIsRejectedIfALocalTransactionWouldIncludeTheWrite() {
            ThreadsIT.this.outsideIsRejectedIfALocalTransactionWouldIncludeTheWrite();
        }

        @Test
        void anAsyncMethodJoinsItsCallersTransaction() {
            ThreadsIT.this.anAsyncMethodJoinsItsCallersTransaction();
        }

        @Test
        void unobservedAsyncFailureAborts() {
            ThreadsIT.this.unobservedAsyncFailureAborts();
        }

        @Test
        void callsJoinedByFlatMapParticipateWithoutAnyProperty() {
            ThreadsIT.this.callsJoinedByFlatMapParticipateWithoutAnyProperty();
        }

        @Test
        void blockingOnASharedPipelineParticipates() {
            ThreadsIT.this.blockingOnASharedPipelineParticipates();
        }

        @Test
        void stagesOfAPipelinesFutureParticipate() {
            ThreadsIT.this.stagesOfAPipelinesFutureParticipate();
        }

        @Test
        void pipelinesParticipateWithAnyOperatorAndScheduler() {
            ThreadsIT.this.pipelinesParticipateWithAnyOperatorAndScheduler();
        }

        @Test
        void subscriberThatRunsOnTheTransactionsThreadParticipates() {
            ThreadsIT.this.subscriberThatRunsOnTheTransactionsThreadParticipates();
        }

        @Test
        void strayThreadCannotWrite() {
            ThreadsIT.this.strayThreadCannotWrite();
        }
    }

    private static @org.jspecify.annotations.Nullable Throwable onNewThread(Runnable work) {
        Callable<Object> caught = () -> {
            work.run();
            return "done";
        };
        FutureTask<Object> task = new FutureTask<>(caught);
        new Thread(task, "started-inside").start();
        Throwable thrown = catchThrowable(task::get);
        return thrown == null ? null : thrown.getCause();
    }

    private static Throwable rootCause(@org.jspecify.annotations.Nullable Throwable thrown) {
        Throwable cause = thrown == null ? new AssertionError("nothing was thrown") : thrown;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    private static void fail() {
        throw new IllegalStateException("the call was refused");
    }

    private static void join(java.util.concurrent.Future<?> future) {
        assertThat(catchThrowable(future::get)).isNull();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(10, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
