package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.TimedLock;
import dev.concordat.verification.locks.LockedCounter.Adapter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.integration.support.locks.LockRegistry;

/** Tests timed locks that are released inside a global transaction. */
@ExtendWith(Ledgers.Shared.class)
class DeferredReleaseIT {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Ledgers ledgers;
    private final int account;
    private final String name;

    DeferredReleaseIT(Ledgers ledgers) {
        this.ledgers = ledgers;
        this.account = ledgers.newAccount();
        this.name = "counter:" + account;
    }

    @ParameterizedTest
    @EnumSource
    void noUpdateOfACalleeOrAnInitiatorIsLost(Adapter adapter) throws Exception {
        AtomicReference<Future<?>> second = new AtomicReference<>();
        inTransaction(() -> {
            ledgers.post(0, "/increment/" + adapter + "/" + account);
            assertThat(isFree()).isFalse();
            second.set(outside(() -> ledgers.threads.submit(() -> inTransaction(() -> {
                ledgers.bean(0, LockedCounter.class).increment(adapter, account);
                assertThat(isFree()).isFalse();
            }))));
        });
        Objects.requireNonNull(second.get()).get();

        awaitFree();
        assertThat(ledgers.balance(0, account)).isEqualTo(2);
    }

    @Test
    void otherServicesAcquireItAgainInTheSameTransaction() {
        inTransaction(() -> {
            ledgers.post(1, "/increment/REGISTRY/" + account);
            ledgers.post(2, "/increment/SHEDLOCK/" + account);
            assertThat(isFree()).isFalse();
        });

        awaitFree();
        assertThat(ledgers.balance(2, account)).isOne();
    }

    @Test
    void timeoutMayExceedTheLifetimeLimitOfTheCoordinators() {
        ledgers.inTransaction(
                GlobalTransactionOptions.DEFAULTS.withTimeout(Duration.ofHours(2)),
                () -> ledgers.post(1, "/increment/DIRECT/" + account));

        awaitFree();
        assertThat(ledgers.balance(1, account)).isOne();
    }

    @Test
    void parallelTasksOfOneTransactionTakeTurns() {
        AtomicInteger holders = new AtomicInteger();
        inTransaction(() -> IntStream.range(0, 3)
                .mapToObj(service -> ledgers.threads.submit(GlobalTransactionContext.wrap((Runnable) () -> {
                    Lock lock = ledgers.bean(service, LockRegistry.class).obtain(name);
                    lock.lock();
                    try {
                        assertThat(holders.incrementAndGet()).isOne();
                        ledgers.post(service, "/add/" + account);
                        holders.decrementAndGet();
                    } finally {
                        lock.unlock();
                    }
                })))
                .toList()
                .forEach(task -> assertThat(task).succeedsWithin(MINUTE)));

        awaitFree();
    }

    @Test
    void holdersInOneTransactionExcludeEachOtherAndGetRisingTokens() {
        List<Long> tokens = new ArrayList<>();
        inTransaction(() -> {
            for (int service : List.of(0, 0, 1)) {
                try (TimedLock lock = acquire(service).orElseThrow()) {
                    tokens.add(lock.token());
                    assertThat(lock.name()).isEqualTo(name);
                    assertThat(acquire(2)).isEmpty();
                }
            }
        });
        try (TimedLock next = await().atMost(MINUTE)
                .until(() -> acquire(0), Optional::isPresent)
                .orElseThrow()) {
            tokens.add(next.token());
        }

        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void nextTransactionOfTheSameInstanceNeedsNoWait() {
        for (int round = 0; round < 3; round++) {
            inTransaction(() -> {
                TimedLock lock = acquire(0).orElseThrow();
                ledgers.initiator().add(account);
                lock.close();
            });
        }

        assertThat(ledgers.balance(0, account)).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockThatIsStillHeldOutlivesTheTransaction(boolean releasedBefore) throws InterruptedException {
        List<TimedLock> held = new ArrayList<>();
        inTransaction(() -> {
            if (releasedBefore) {
                acquire(1).orElseThrow().close();
            }
            held.add(acquire(0).orElseThrow());
        });

        assertThat(ledgers.bean(2, DistributedLocks.class).tryAcquire(name, MINUTE, Duration.ofMillis(300)))
                .isEmpty();
        assertThat(held.get(0).renew(MINUTE)).isTrue();
        held.get(0).close();
        awaitFree();
    }

    @Test
    void lockFromBeforeTheTransactionIsKeptToo() {
        TimedLock lock = acquire(0).orElseThrow();
        inTransaction(() -> {
            lock.close();
            lock.close();
            assertThat(lock.renew(Duration.ofMillis(1))).isFalse();
            assertThat(isFree()).isFalse();
            acquire(1).orElseThrow().close();
        });

        awaitFree();
    }

    @Test
    void releaseWithoutTheContextWaitsForTheAcquiringTransaction() {
        inTransaction(() -> {
            TimedLock lock = acquire(0).orElseThrow();
            assertThat(outside(() -> {
                        lock.close();
                        return isFree();
                    }))
                    .isFalse();
        });

        awaitFree();
    }

    @Test
    void abortReleasesItAfterTheCancelOfATry() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    TimedLock lock = acquire(0).orElseThrow();
                    ledgers.post(1, "/try/" + account);
                    lock.close();
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");

        awaitFree();
        assertThat(ledgers.balance(1, account)).isZero();
    }

    @Test
    void lockThatEndedBeforeItsReleaseAbortsTheTransaction() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    try (TimedLock lock = acquire(0).orElseThrow()) {
                        ledgers.initiator().add(account);
                        lock.renew(Duration.ofMillis(1));
                        awaitFree();
                    }
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("(lock-lost)");
    }

    @Test
    void lockAtLeastForOutlastsTheTransaction() throws InterruptedException {
        inTransaction(() -> {
            ledgers.bean(0, LockProvider.class)
                    .lock(new LockConfiguration(Instant.now(), name, MINUTE, MINUTE))
                    .orElseThrow()
                    .unlock();
            assertThat(acquire(1)).isEmpty();
        });

        assertThat(ledgers.bean(2, DistributedLocks.class).tryAcquire(name, MINUTE, Duration.ofMillis(300)))
                .isEmpty();
    }

    @Test
    @Tag("campaign")
    void timedLocksDoNotCountTowardsTheLimitOfTransactionLocks() {
        DistributedLocks locks = ledgers.bean(0, DistributedLocks.class);
        List<String> names =
                IntStream.range(0, 70).mapToObj(number -> name + "/" + number).toList();

        inTransaction(() -> names.forEach(
                each -> locks.tryAcquire(each, MINUTE).orElseThrow().close()));

        assertThat(names)
                .allSatisfy(each ->
                        locks.tryAcquire(each, MINUTE, MINUTE).orElseThrow().close());
    }

    private void inTransaction(Runnable work) {
        ledgers.inTransaction(GlobalTransactionOptions.DEFAULTS, work);
    }

    private Optional<TimedLock> acquire(int service) {
        return ledgers.bean(service, DistributedLocks.class).tryAcquire(name, MINUTE);
    }

    private <T> T outside(Supplier<T> work) {
        return ledgers.bean(0, GlobalTransactionTemplate.class)
                .execute(
                        GlobalTransactionOptions.DEFAULTS.withPropagation(Propagation.NOT_SUPPORTED),
                        none -> work.get());
    }

    private boolean isFree() {
        return outside(() -> {
            Optional<TimedLock> lock = acquire(2);
            lock.ifPresent(TimedLock::close);
            return lock.isPresent();
        });
    }

    /** Waits for less than the ttl, so that an expiry does not pass for a release. */
    private void awaitFree() {
        await().atMost(MINUTE.dividedBy(2)).pollDelay(Duration.ZERO).until(this::isFree);
    }
}
