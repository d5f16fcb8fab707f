package dev.concordat.participant.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests the rejection of work that has lost its transaction context or could leave the transaction, and what still works. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
@Tag("slow")
class LostContextIT {

    private RunningMatrix matrix;
    private Ledger ledger;
    private Around around;
    private GlobalSteps global;

    @BeforeAll
    void start() {
        matrix = new RunningMatrix();
        ledger = matrix.bean(Ledger.class);
        around = matrix.bean(Around.class);
        global = matrix.bean(GlobalSteps.class);
    }

    @AfterAll
    void stop() {
        matrix.close();
    }

    @BeforeEach
    void clear() {
        matrix.clear();
    }

    private @Nullable Throwable on(Runner runner, Runnable work) {
        return runner.run(work, matrix.url("/none"));
    }

    private void call(String text) {
        matrix.bean(RestClient.Builder.class)
                .build()
                .post()
                .uri(matrix.url("/counter/" + text))
                .retrieve()
                .toBodilessEntity();
    }

    private static void assertRejected(@Nullable Throwable thrown, String callSite) {
        assertThat(thrown)
                .hasMessageContaining(callSite)
                .hasMessageContaining("GlobalTransactionContext.wrap(")
                .hasMessageContaining("GlobalTransactionContext.outside(");
    }

    @ParameterizedTest
    @EnumSource
    void rejectsWritesAndCallsWithoutAnyOpenTransaction(Runner runner) {
        assertRejected(on(runner, () -> ledger.write("a")), "Ledger.write(");
        assertRejected(on(runner, () -> ledger.writeBare("b")), "Ledger.writeBare(");
        assertRejected(on(runner, () -> call("c")), "LostContextIT.call(");

        assertThat(matrix.settledRows()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void abortLeavesNothingOfATaskWithoutTheContext(Runner runner) {
        assertThatThrownBy(() -> global.alone(() -> {
                    assertRejected(on(runner, () -> ledger.write("a")), "Ledger.write(");
                    assertRejected(on(runner, () -> call("b")), "LostContextIT.call(");
                    throw new IllegalStateException("after all");
                }))
                .hasMessage("after all");

        assertThat(matrix.settledRows()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void allowsReadsBothRemediesAndOwnTransactions(Runner runner) {
        JdbcTemplate jdbc = matrix.bean(JdbcTemplate.class);

        assertThat(on(runner, () -> jdbc.queryForList("select * from card"))).isNull();
        assertThat(on(runner, GlobalTransactionContext.wrap(() -> ledger.write("a"))))
                .isNull();
        assertThat(on(runner, GlobalTransactionContext.outside(() -> call("b"))))
                .isNull();
        assertThat(on(runner, () -> global.alone(() -> ledger.write("c")))).isNull();

        assertThat(matrix.settledRows()).containsExactly("a", "b", "c");
    }

    @Test
    void rejectsThePartOfAParallelStreamOnTheCallingThread() {
        ledger.write("the thread is known");

        assertRejected(catchThrowable(() -> List.of("a").parallelStream().forEach(ledger::write)), "Ledger.write(");
        ledger.write("works again");

        assertThat(matrix.settledRows()).containsExactly("the thread is known", "works again");
    }

    @Test
    void rejectsAFutureOnItsOwnThread() {
        Executor threadPerTask = task -> new Thread(task).start();

        assertRejected(
                catchThrowable(CompletableFuture.runAsync(() -> ledger.write("a"), threadPerTask)::join),
                "Ledger.write(");
    }

    @Test
    void rejectsWritesAfterTheEndOfTheTransactionThatStartedThem() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Throwable> ofThread = new CompletableFuture<>();
        CompletableFuture<Throwable> ofScheduler = new CompletableFuture<>();

        global.alone(() -> {
            new Thread(() -> ofThread.complete(writeAfter(ended))).start();
            var unused = matrix.bean(ThreadPoolTaskScheduler.class)
                    .schedule(() -> ofScheduler.complete(writeAfter(ended)), Instant.now());
        });
        ended.complete(null);

        assertRejected(ofThread.join(), "Ledger.write(");
        assertRejected(ofScheduler.join(), "Ledger.write(");
    }

    private Throwable writeAfter(CompletableFuture<Void> ended) {
        ended.join();
        return catchThrowable(() -> ledger.write("late"));
    }

    @Test
    void executorBeanDoesNotHideALostContext() {
        ThreadPoolTaskExecutor bean = matrix.bean(ThreadPoolTaskExecutor.class);
        CompletableFuture<Void> first = new CompletableFuture<>();
        CompletableFuture<Void> next = first.thenRunAsync(() -> ledger.write("a"), bean);

        assertThat(on(Runner.JDK_POOL, () -> first.complete(null))).isNull();

        assertRejected(catchThrowable(next::join), "Ledger.write(");
        assertRejected(
                on(Runner.JDK_POOL, () -> around.async(() -> ledger.write("b")).join()), "Ledger.write(");
    }

    @Test
    void schedulerBeanDoesNotHideALostContext() {
        ThreadPoolTaskScheduler bean = matrix.bean(ThreadPoolTaskScheduler.class);

        assertRejected(
                on(
                        Runner.JDK_POOL,
                        () -> CompletableFuture.runAsync(() -> ledger.write("a"), bean)
                                .join()),
                "Ledger.write(");

        assertThat(matrix.settledRows()).isEmpty();
    }

    @Test
    void rejectsASeparateTransactionInATaskThatATransactionSubmits() {
        ExecutorService pool = matrix.bean(ExecutorService.class);
        CompletableFuture.runAsync(() -> {}, pool).join();

        assertThatThrownBy(() ->
                        global.alone(() -> CompletableFuture.runAsync(() -> global.alone(() -> ledger.write("a")), pool)
                                .join()))
                .hasMessageContaining("a separate global transaction");

        assertThat(matrix.settledRows()).isEmpty();
    }

    @Test
    void parallelStreamMayRunATransactionPerElement() {
        IntStream.range(0, 6).parallel().forEach(number -> global.alone(() -> ledger.write("row" + number)));

        assertThat(matrix.settledRows()).hasSize(6);
    }

    @Test
    void rejectsLaterAttemptsOfARetriedFuture() {
        AtomicBoolean first = new AtomicBoolean(true);

        assertThatThrownBy(() -> global.alone(() -> around.retriedFuture(() -> {
                            if (first.getAndSet(false)) {
                                return CompletableFuture.failedFuture(new IllegalStateException("first"));
                            }
                            return CompletableFuture.runAsync(() -> ledger.write("a"), Runnable::run);
                        })
                        .join()))
                .hasMessageContaining("GlobalTransactionContext.wrap(");

        assertThat(matrix.settledRows()).isEmpty();
    }

    @Test
    void knownThreadsMayWrite() throws Exception {
        call("request");
        around.async(() -> ledger.write("async")).join();
        around.asyncOnForeignPool(() -> ledger.write("async on a JDK pool")).join();
        around.inABulkhead(() -> ledger.write("bulkhead")).join();
        matrix.bean(ThreadPoolTaskExecutor.class)
                .submit(() -> ledger.write("executor"))
                .get();
        matrix.bean(ThreadPoolTaskScheduler.class)
                .submit(() -> ledger.write("scheduler"))
                .get();
        matrix.bean(ExecutorService.class)
                .submit(new ScheduledMethodRunnable(this, LostContextIT.class.getDeclaredMethod("scheduled")))
                .get();
        Object unused = matrix.bean(CircuitBreakerFactory.class).create("bank").run(() -> {
            ledger.write("breaker");
            return "";
        });
        assertThat(Runner.outcome(task -> new Thread(task).start(), () -> ledger.write("own thread")))
                .isNull();
        post("reactor 1")
                .flatMap(response -> post("reactor 2"))
                .then(slowWrite("reactor 3"))
                .block();

        assertThat(matrix.settledRows()).hasSize(12);
    }

    void scheduled() {
        ledger.write("scheduled method");
    }

    private Mono<String> post(String text) {
        return matrix.bean(WebClient.Builder.class)
                .build()
                .post()
                .uri(matrix.url("/counter/{text}"), text)
                .retrieve()
                .bodyToMono(String.class);
    }

    private Mono<Void> slowWrite(String text) {
        return Mono.delay(Duration.ofMillis(20))
                .publishOn(Schedulers.boundedElastic())
                .doOnNext(tick -> ledger.write(text))
                .then();
    }

    @Test
    void subscriptionParticipatesAndIsAwaited() {
        global.alone(() -> slowWrite("committed").subscribe());
        CountDownLatch done = new CountDownLatch(1);
        assertThatThrownBy(() -> global.alone(() -> {
                    slowWrite("aborted").doFinally(signal -> done.countDown()).subscribe();
                    throw new IllegalStateException("after all");
                }))
                .hasMessage("after all");
        assertThat(catchThrowable(done::await)).isNull();

        assertThat(matrix.settledRows()).containsExactly("committed");
    }

    @Test
    void subscriptionThatBypassesReactorsHookParticipatesAndIsAwaited() {
        Mono<String> assembledOutside = twoCalls();
        List<Runnable> subscriptions = List.of(
                () -> twoCalls().subscribe(new BaseSubscriber<String>() {}),
                () -> assembledOutside.subscribe(new BaseSubscriber<String>() {}),
                () -> twoCalls().flux().replay().connect(),
                () -> twoCalls().flux().replay().autoConnect(0));

        for (Runnable subscription : subscriptions) {
            matrix.clear();
            assertThatThrownBy(() -> global.alone(() -> {
                        subscription.run();
                        throw new IllegalStateException("after all");
                    }))
                    .hasMessage("after all");
            global.alone(subscription);

            assertThat(matrix.settledRows()).containsExactlyInAnyOrder("debit", "credit");
        }
    }

    private Mono<String> twoCalls() {
        return post("debit").delayElement(Duration.ofMillis(200)).flatMap(response -> post("credit"));
    }

    @Test
    void subscribersCallbackParticipates() {
        CompletableFuture<String> written = new CompletableFuture<>();

        assertThatThrownBy(() -> global.alone(() -> {
                    post("a")
                            .publishOn(Schedulers.boundedElastic())
                            .doFinally(signal -> written.complete(""))
                            .subscribe(ledger::write);
                    written.join();
                    throw new IllegalStateException("after all");
                }))
                .hasMessage("after all");

        assertThat(matrix.settledRows()).isEmpty();
    }

    @Test
    void reactorDoesNotHideALostContext() {
        Mono<String> delayedCall = Mono.delay(Duration.ofMillis(1)).then(post("b"));

        assertRejected(on(Runner.JDK_POOL, () -> slowWrite("a").block()), "Ledger.write(");
        assertRejected(on(Runner.JDK_POOL, () -> delayedCall.block()), "a call to");
        assertRejected(on(Runner.JDK_POOL, () -> slowWrite("a").share().block()), "Ledger.write(");
        assertThat(on(Runner.JDK_POOL, GlobalTransactionContext.outside(() -> {
                    slowWrite("c").block();
                })))
                .isNull();

        assertThat(matrix.settledRows()).containsExactly("c");
    }

    @Test
    void unobservedFailureAbortsEvenBeforeTheFirstWrite() {
        assertThatThrownBy(() -> global.alone(() -> {
                    ledger.write("a");
                    around.forgotten(() -> {
                        throw new IllegalStateException("invalid");
                    });
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(matrix.settledRows()).isEmpty();
    }

    /** Only a caller without {@code rules=single-transaction}, such as a saga, makes the change early. */
    @Test
    void rejectsAnEarlyCacheChange() {
        around.evict("outside");
        global.alone(() -> around.evict("inside"));

        String failure = matrix.client()
                .call("/evict", "\"01J9ZZZZZZZZZZZZZZZZZZZZZZ\";timeout=20000;branch=\"1\"")
                .body();

        assertThat(failure).contains("Around.evict").contains("@TransactionalEventListener");
    }

    @Test
    void nextItemOfABatchDoesNotCountAsARetry() {
        assertThatThrownBy(() -> global.alone(() -> {
                    Runnable item = failingOnce();
                    assertThatThrownBy(item::run).hasMessage("first");
                    item.run();
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("@ToleratesRollback");
        assertThat(matrix.settledRows()).isEmpty();

        global.alone(() -> around.retried(failingOnce()));
        global.alone(() -> around.retriedByResilience4j(failingOnce()));
        assertThat(matrix.settledRows()).containsExactly("item", "item");
    }

    private Runnable failingOnce() {
        AtomicBoolean first = new AtomicBoolean(true);
        return () -> ledger.writeAround("item", () -> {
            if (first.getAndSet(false)) {
                throw new IllegalStateException("first");
            }
        });
    }
}
