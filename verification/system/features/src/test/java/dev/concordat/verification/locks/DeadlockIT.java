package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalDeadlockException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.retry.TransientFailures;
import dev.concordat.verification.probe.UnseenClient;
import dev.concordat.verification.site.SharedServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.http.MediaType;
import org.springframework.web.client.RestClient;

/** Tests that each cycle of waiting transactions costs one victim, and contention without a cycle none. */
@ExtendWith(Ledgers.Shared.class)
@Tag("postgresql")
class DeadlockIT {

    private final Ledgers ledgers;

    DeadlockIT(Ledgers ledgers) {
        this.ledgers = ledgers;
    }

    /** The failures of a round, and the time from the closing of its cycle until all transactions have ended. */
    private record Round(List<Throwable> failures, Duration took) {}

    /** Runs transactions that each do their first step, and then all their second. A step gets the transaction's number. */
    private Round run(int size, Prepare prepare, BiConsumer<Integer, Runnable> steps) throws InterruptedException {
        Phaser firstStepsDone = new Phaser(size + 1);
        List<Future<?>> transactions = new ArrayList<>();
        IntStream.range(0, size)
                .forEach(number -> transactions.add(ledgers.threads.submit(() -> {
                    try {
                        ledgers.inTransaction(
                                GlobalTransactionOptions.DEFAULTS.withPrepare(prepare),
                                () -> steps.accept(number, firstStepsDone::arriveAndAwaitAdvance));
                    } finally {
                        firstStepsDone.forceTermination();
                    }
                })));
        firstStepsDone.arriveAndAwaitAdvance();
        long begin = System.nanoTime();
        List<Throwable> failures = new ArrayList<>();
        for (Future<?> transaction : transactions) {
            try {
                transaction.get();
            } catch (ExecutionException e) {
                failures.add(e.getCause());
            }
        }
        return new Round(failures, Duration.ofNanos(System.nanoTime() - begin));
    }

    private Round transfersInARing(int size, Prepare prepare) throws InterruptedException {
        int account = ledgers.newAccount();
        Round round = run(size, prepare, (number, between) -> {
            ledgers.post(2 - number, "/add/" + account);
            between.run();
            ledgers.post(2 - (number + 1) % size, "/add/" + account);
        });
        assertThat(round.failures())
                .singleElement()
                .isInstanceOf(GlobalDeadlockException.class)
                .matches(new TransientFailures());
        await().untilAsserted(() -> assertThat(IntStream.range(0, 3)
                        .map(service -> ledgers.balance(service, account))
                        .sum())
                .isEqualTo(2 * (size - 1)));
        return round;
    }

    @ParameterizedTest
    @CsvSource({"2, DEFAULT", "3, DEFAULT", "2, ON_RETURN"})
    @Tag("slow")
    void transfersInARingHaveOneVictim(int size, Prepare prepare) throws InterruptedException {
        Throwable failure = transfersInARing(size, prepare).failures().getFirst();

        assertThat(failure)
                .isInstanceOf(TransientDataAccessException.class)
                .hasMessageContainingAll(
                        "on account in ledger-2",
                        "on account in ledger-1",
                        ((GlobalDeadlockException) failure).transaction() + " waits for");
    }

    @Test
    void cycleMayPassThroughAnOpenLocalTransactionAndATransactionLock() throws InterruptedException {
        int account = ledgers.newAccount();
        String lock = "limit-" + account;

        Round round = run(2, Prepare.DEFAULT, (number, between) -> {
            if (number == 0) {
                ledgers.initiator().locally(() -> {
                    ledgers.initiator().add(account);
                    between.run();
                    ledgers.post(1, "/lock/" + lock);
                });
            } else {
                GlobalTransactionContext.lock(lock);
                between.run();
                ledgers.initiator().add(account);
            }
        });

        assertThat(round.failures())
                .singleElement()
                .satisfies(failure -> assertThat(failure)
                        .isInstanceOf(GlobalDeadlockException.class)
                        .hasMessageContainingAll(lock, "account in ledger-0"));
        await().until(() -> ledgers.balance(0, account) == 1);
    }

    /** The abort releases the victim's locks, so its statement may succeed before it can be cancelled. */
    @Test
    void victimThatLearnsOfTheAbortFromItsCommitGetsTheCycle() {
        int account = ledgers.newAccount();
        RestClient coordinator = UnseenClient.builder()
                .baseUrl(SharedServers.shared().coordinator())
                .build();

        assertThatThrownBy(() -> ledgers.bean(0, GlobalTransactionTemplate.class)
                        .execute(GlobalTransactionOptions.DEFAULTS, transaction -> {
                            ledgers.post(1, "/add/" + account);
                            return coordinator
                                    .post()
                                    .uri(
                                            "/v1/transactions/{id}/abort",
                                            Objects.requireNonNull(transaction).id())
                                    .contentType(MediaType.APPLICATION_JSON)
                                    .body(Map.of("reason", "deadlock: A waits for B, B waits for A"))
                                    .retrieve()
                                    .toBodilessEntity();
                        }))
                .isInstanceOf(GlobalDeadlockException.class)
                .hasMessageContaining("A waits for B, B waits for A");
    }

    @Test
    @Tag("slow")
    void slowQueueForOneRowHasNoVictim() throws Exception {
        assertNoVictim(8, 24);
    }

    @Test
    @Tag("campaign")
    void tenThousandContendedTransactionsHaveNoVictim() throws Exception {
        assertNoVictim(16, 10_000);
    }

    /** Every transaction writes the same row in two services, in one order. Some hold the first long enough to be reported. */
    private void assertNoVictim(int clients, int count) throws Exception {
        int account = ledgers.newAccount();
        AtomicInteger next = new AtomicInteger();
        Callable<Boolean> client = () -> {
            for (int number = next.getAndIncrement(); number < count; number = next.getAndIncrement()) {
                long pause = number % 500 == 0 ? Duration.ofMillis(800).toNanos() : 0;
                ledgers.inTransaction(GlobalTransactionOptions.DEFAULTS, () -> {
                    ledgers.post(1, "/add/" + account);
                    LockSupport.parkNanos(pause);
                    ledgers.post(2, "/add/" + account);
                });
            }
            return true;
        };
        for (Future<Boolean> done : ledgers.threads.invokeAll(Collections.nCopies(clients, client))) {
            done.get();
        }
        await().until(() -> ledgers.balance(1, account) == count && ledgers.balance(2, account) == count);
    }

    /** Also logs how long the rounds took, five at a time. */
    @ParameterizedTest
    @CsvSource({"2", "3"})
    @Tag("campaign")
    void twoHundredRingsHaveOneVictimEach(int size) throws Exception {
        List<Long> millis = new ArrayList<>();
        Callable<Round> ring = () -> transfersInARing(size, Prepare.ON_RETURN);
        while (millis.size() < 200) {
            for (Future<Round> round : ledgers.threads.invokeAll(Collections.nCopies(5, ring))) {
                millis.add(round.get().took().toMillis());
            }
        }
        Collections.sort(millis);
        LoggerFactory.getLogger(DeadlockIT.class)
                .warn("Rings of {}: median {} ms, p99 {} ms", size, millis.get(99), millis.get(197));
    }
}
