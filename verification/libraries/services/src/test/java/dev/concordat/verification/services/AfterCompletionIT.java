package dev.concordat.verification.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.test.internal.coordinator.Faults;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.store.Store;
import io.micrometer.context.ContextRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests the synchronizations of the initiating method's own local transaction, with a lock that only its thread can release. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AfterCompletionIT {

    static class Methods {
        @GlobalTransactional
        @Transactional
        public void run(Runnable body) {
            body.run();
        }

        @GlobalTransactional(awaitCompletion = "0s")
        @Transactional
        public void runWithoutWaiting(Runnable body) {
            body.run();
        }

        @GlobalTransactional
        @Transactional(propagation = Propagation.SUPPORTS)
        public void runWithSupports(Runnable body) {
            body.run();
        }

        @GlobalTransactional
        public void runWithoutLocalTransaction(Runnable body) {
            body.run();
        }
    }

    private final SingleService service;
    private final Methods methods;
    private final List<String> observed = new CopyOnWriteArrayList<>();
    private ReentrantLock lock;
    private int id;

    /** Ignores the status. */
    private class Unlock implements TransactionSynchronization {
        @Override
        public void afterCompletion(int status) {
            unlock();
        }
    }

    private class UnlockWithStatus implements TransactionSynchronization {
        @Override
        public void afterCommit() {
            observed.add("afterCommit");
        }

        @Override
        public void afterCompletion(int status) {
            lock.unlock();
            observed.add(List.of("committed", "rolled back", "unknown").get(status));
        }
    }

    AfterCompletionIT() throws SQLException {
        service = new SingleService(Access.JDBC_CLIENT, Methods.class);
        methods = service.bean(Methods.class);
    }

    @BeforeEach
    void reset() {
        observed.clear();
        lock = new ReentrantLock();
        service.tables.addCustomers(++id, 1);
    }

    @AfterEach
    void lockIsReleased() {
        service.settle();
        assertThat(lock.isLocked()).isFalse();
    }

    @AfterAll
    void stop() {
        service.close();
    }

    @SuppressWarnings("LockNotBeforeTry") // The callback unlocks.
    private void lockAndWrite(TransactionSynchronization callback) {
        lock.lock();
        TransactionSynchronizationManager.registerSynchronization(callback);
        service.bean(Store.class).setBalance(id, 1);
    }

    private void unlock() {
        observed.add("others read "
                + service.tables.jdbc.queryForObject("select balance from wallet where id = ?", Integer.class, id));
        lock.unlock();
    }

    @Test
    void lockIsHeldUntilTheWriteIsVisible() {
        methods.run(() -> lockAndWrite(new Unlock()));

        assertThat(observed).containsExactly("others read 1");
    }

    @Test
    @SuppressWarnings({"deprecation", "removal"})
    void subclassOfSpringsAdapterWaitsToo() {
        methods.run(() -> lockAndWrite(new org.springframework.transaction.support.TransactionSynchronizationAdapter() {
            @Override
            public void afterCompletion(int status) {
                unlock();
            }
        }));

        assertThat(observed).containsExactly("others read 1");
    }

    @Test
    void callbackCanClearARegisteredThreadLocal() {
        ThreadLocal<String> tenant = new ThreadLocal<>();
        ContextRegistry.getInstance().registerThreadLocalAccessor("cleared", tenant);
        try {
            methods.run(() -> {
                tenant.set("a");
                lockAndWrite(new Unlock() {
                    @Override
                    public void afterCompletion(int status) {
                        tenant.remove();
                        super.afterCompletion(status);
                    }
                });
            });
        } finally {
            ContextRegistry.getInstance().removeThreadLocalAccessor("cleared");
        }

        assertThat(tenant.get()).isNull();
    }

    @Test
    void refusedCommitIsReportedAsARollback() {
        service.coordinator.faults().add(Faults.Commit.ABORT);

        assertThatThrownBy(() -> methods.run(() -> lockAndWrite(new UnlockWithStatus())))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(observed).containsExactly("rolled back");
    }

    @Test
    void methodWithSupportsHoldsItsLockUntilTheWriteIsVisible() {
        methods.runWithSupports(() -> methods.runWithSupports(() -> lockAndWrite(new Unlock())));

        assertThat(observed).containsExactly("others read 1");
    }

    @Test
    void methodWithSupportsRunsNoAfterCommitIfTheCommitIsRefused() {
        service.coordinator.faults().add(Faults.Commit.ABORT);

        assertThatThrownBy(() -> methods.runWithSupports(() -> lockAndWrite(new UnlockWithStatus())))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(observed).containsExactly("rolled back");
    }

    @Test
    void unknownOutcomeReleasesTheLockAndOnlyAfterCommitWaits() {
        service.coordinator.faults().add(Faults.Commit.LOSE_RESPONSE);

        assertThatThrownBy(() -> methods.run(() -> lockAndWrite(new UnlockWithStatus())))
                .isInstanceOf(UnknownOutcomeException.class);

        assertThat(observed).startsWith("unknown");
        await().atMost(Duration.ofMinutes(1)).until(() -> observed.size() > 1);
        assertThat(observed).containsExactly("unknown", "afterCommit");
    }

    @Test
    void lateDatabaseDoesNotMoveTheCallbackToAnotherThread() {
        service.coordinator.faults().holdPhaseTwo(true);

        methods.runWithoutWaiting(() -> lockAndWrite(new UnlockWithStatus()));

        assertThat(observed).containsExactly("afterCommit", "committed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void openTaskGetsTheLockBeforeTheCommit(boolean hasFuture) {
        Executor executor = service.bean(ThreadPoolTaskExecutor.class);
        Runnable task = () -> {
            lock.lock();
            try {
                observed.add("task");
            } finally {
                lock.unlock();
            }
        };

        methods.run(() -> {
            lockAndWrite(new Unlock());
            if (hasFuture) {
                var unused = CompletableFuture.runAsync(task, executor);
            } else {
                executor.execute(task);
            }
        });

        assertThat(observed).containsExactly("others read 0", "task");
    }

    @Test
    void joiningMethodReleasesItsLockAtItsLocalCommit() {
        methods.runWithoutLocalTransaction(() -> {
            methods.run(() -> lockAndWrite(new Unlock()));

            assertThat(lock.isLocked()).isFalse();
        });
    }
}
