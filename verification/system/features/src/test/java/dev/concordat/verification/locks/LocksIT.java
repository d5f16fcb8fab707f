package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.FencingTokens;
import dev.concordat.participant.lock.StaleTokenException;
import dev.concordat.participant.lock.TimedLock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.transaction.IllegalTransactionStateException;

/** Tests the starter's transaction locks and timed locks against a real coordinator. */
@ExtendWith(Ledgers.Shared.class)
class LocksIT {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Ledgers ledgers;

    LocksIT(Ledgers ledgers) {
        this.ledgers = ledgers;
    }

    private DistributedLocks locks(int service) {
        return ledgers.bean(service, DistributedLocks.class);
    }

    private boolean isFree(String name) {
        Optional<TimedLock> lock = locks(2).tryAcquire(name, MINUTE);
        lock.ifPresent(TimedLock::close);
        return lock.isPresent();
    }

    @Test
    void lockGuardsALimitAcrossTwoDatabases() throws Exception {
        int account = ledgers.newAccount();
        Callable<Boolean> deposit = () -> {
            ledgers.initiator().forCustomer(account, () -> {
                int total = ledgers.balance(1, account) + ledgers.balance(2, account);
                if (total < 10) {
                    ledgers.post(1 + total % 2, "/add/" + account);
                }
            });
            return true;
        };

        for (Future<Boolean> done : ledgers.threads.invokeAll(Collections.nCopies(32, deposit))) {
            done.get();
        }

        assertThat(List.of(ledgers.balance(1, account), ledgers.balance(2, account)))
                .containsExactly(5, 5);
    }

    @Test
    void locksAreReentrantAndAcquiredAllOrNone() {
        try (TimedLock other = locks(1).tryAcquire("second", MINUTE).orElseThrow()) {
            assertThatThrownBy(() -> ledgers.initiator().ifFree(List.of("first", other.name()), () -> {}))
                    .isInstanceOf(CannotAcquireLockException.class);
            assertThat(isFree("first")).isTrue();
        }

        ledgers.initiator().ifFree(List.of("first", "second"), () -> {
            ledgers.initiator().ifFree(List.of("first"), () -> ledgers.post(1, "/lock/second"));
            assertThat(isFree("first")).isFalse();
        });
        await().until(() -> isFree("first") && isFree("second"));
    }

    @Test
    void calleesLockIsReleasedAlthoughNoBranchWasPrepared() {
        ledgers.inTransaction(GlobalTransactionOptions.DEFAULTS, () -> {
            ledgers.post(1, "/lock/callee");
            assertThat(isFree("callee")).isFalse();
        });

        await().until(() -> isFree("callee"));
    }

    @Test
    void abortReleasesTheLock() {
        assertThatThrownBy(() -> ledgers.inTransaction(GlobalTransactionOptions.DEFAULTS.withLocks("failing"), () -> {
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");

        await().until(() -> isFree("failing"));
    }

    @Test
    void locksThatCouldNotWorkAreRejected() {
        GlobalTransactionOptions without = GlobalTransactionOptions.DEFAULTS
                .withPropagation(Propagation.SUPPORTS)
                .withLocks("a");

        assertThatThrownBy(() -> ledgers.initiator().forOptionalCustomer(null))
                .hasMessageContaining("#customerId is null or no parameter");
        assertThatThrownBy(() -> GlobalTransactionContext.lock("a"))
                .isInstanceOf(IllegalTransactionStateException.class);
        assertThatThrownBy(() -> ledgers.inTransaction(without, () -> {}))
                .isInstanceOf(IllegalTransactionStateException.class);
    }

    @Test
    void pausedHoldersLateWriteIsRejectedByItsToken() throws InterruptedException {
        int account = ledgers.newAccount();
        FencingTokens tokens = ledgers.bean(0, FencingTokens.class);
        TimedLock paused = locks(0).tryAcquire("fenced", Duration.ofMillis(100)).orElseThrow();
        ledgers.initiator().locally(() -> tokens.check(paused));

        try (TimedLock next = locks(1).tryAcquire("fenced", MINUTE, MINUTE).orElseThrow()) {
            ledgers.initiator().locally(() -> tokens.check(next));
            ledgers.inTransaction(
                    GlobalTransactionOptions.DEFAULTS, () -> ledgers.initiator().locally(() -> tokens.check(next)));

            assertThatThrownBy(() -> ledgers.initiator().locally(() -> {
                        ledgers.initiator().add(account);
                        tokens.check(paused);
                    }))
                    .isInstanceOf(StaleTokenException.class);
            assertThatThrownBy(() -> tokens.check(next)).isInstanceOf(IllegalTransactionStateException.class);
            assertThat(paused.renew(MINUTE)).isFalse();
            paused.close();
            assertThat(isFree("fenced")).isFalse();
        }
        assertThat(ledgers.balance(0, account)).isZero();
    }

    private Optional<SimpleLock> shedLock(int service, String name, Duration atMost, Duration atLeast) {
        return ledgers.bean(service, LockProvider.class)
                .lock(new LockConfiguration(Instant.now(), name, atMost, atLeast));
    }

    @Test
    void shedLockExcludesExtendsAndKeepsALockAtLeastFor() {
        SimpleLock job = shedLock(0, "job", MINUTE, Duration.ZERO).orElseThrow();
        assertThat(locks(0).current("job")).isPresent();
        assertThat(shedLock(1, "job", MINUTE, Duration.ZERO)).isEmpty();
        job.extend(MINUTE, Duration.ZERO).orElseThrow().unlock();
        assertThat(locks(0).current("job")).isEmpty();

        shedLock(1, "job", MINUTE.multipliedBy(2), MINUTE).orElseThrow().unlock();
        assertThat(isFree("job")).isFalse();

        SimpleLock expiring =
                shedLock(0, "short-job", Duration.ofMillis(50), Duration.ZERO).orElseThrow();
        await().until(() -> isFree("short-job"));
        assertThat(expiring.extend(MINUTE, Duration.ZERO)).isEmpty();
    }

    @Test
    void lockRegistryIsReentrantAndExcludesOtherThreads() throws Exception {
        LockRegistry<?> registry = ledgers.bean(0, LockRegistry.class);
        Lock lock = registry.obtain("order/7 ä");
        Callable<Boolean> otherThread = () -> {
            boolean acquired = lock.tryLock(50, TimeUnit.MILLISECONDS);
            if (acquired) {
                lock.unlock();
            }
            return acquired;
        };

        registry.executeLocked("order/7 ä", () -> {
            assertThat(lock.tryLock()).isTrue();
            lock.unlock();
            assertThat(ledgers.threads.submit(otherThread).get()).isFalse();
        });

        assertThat(ledgers.threads.submit(otherThread).get()).isTrue();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }
}
