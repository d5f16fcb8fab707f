package dev.concordat.participant.internal.transaction.context;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests which Spring and application callbacks wait for the outcome, and on which thread each runs. */
@Timeout(60)
class DeferredCallbacksTest {

    private static final Duration WAIT_LIMIT = Duration.ofSeconds(20);
    private static final BranchKey KEY = key("1");

    private final AtomicLong now = new AtomicLong();
    private final CallbackThreads threads = new CallbackThreads(1, 1, Duration.ofSeconds(1));
    private final DeferredCallbacks callbacks = new DeferredCallbacks(threads, Duration.ofHours(1), now::get);
    private final LocalTransactions local = new LocalTransactions();
    private final List<String> received = new CopyOnWriteArrayList<>();

    private static BranchKey key(String branch) {
        return new BranchKey(TransactionId.of(1_750_000_000_000L, new byte[10]), new BranchId(branch));
    }

    @AfterEach
    void stop() {
        threads.close();
    }

    /** A transaction manager whose transactions prepare as they end, without a database. */
    private final class LocalTransactions extends AbstractPlatformTransactionManager {

        private static final long serialVersionUID = 1L;
        private transient @Nullable BranchKey next = KEY;

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            if (next != null) {
                callbacks.defer(next);
            }
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    private void inTransaction(Runnable work) {
        new TransactionTemplate(local).executeWithoutResult(status -> work.run());
    }

    private void register(TransactionSynchronization callback) {
        TransactionSynchronizationManager.registerSynchronization(callback);
    }

    private void awaitReceived(String... expected) {
        Awaitility.await()
                .atMost(WAIT_LIMIT)
                .untilAsserted(() -> assertThat(received).containsExactly(expected));
    }

    /** A typical application callback. */
    private final class AfterCommitCallback implements TransactionSynchronization {
        @Override
        public void afterCommit() {
            received.add("sent by " + Thread.currentThread().getName());
        }
    }

    @Test
    void noWaitingCallbackIsDroppedForLackOfRoom() {
        List<BranchKey> keys = IntStream.rangeClosed(0, 10_000)
                .mapToObj(number -> key("1." + number))
                .toList();

        for (BranchKey key : keys) {
            local.next = key;
            new TransactionTemplate(local)
                    .executeWithoutResult(status ->
                            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                                @Override
                                public void afterCommit() {
                                    received.add("committed");
                                }
                            }));
        }

        assertThat(keys).allMatch(callbacks::hasPending);
        assertThat(received).isEmpty();
    }

    @Test
    void afterCommitRunsAfterTheOutcomeOnCallbackThreads() {
        inTransaction(() -> register(new AfterCommitCallback()));
        assertThat(received).isEmpty();

        callbacks.fire(KEY, true);

        awaitReceived("sent by concordat-after-outcome-1");
    }

    @Test
    void cleanUpFollowsItsAfterCommitToTheCallbackThread() {
        inTransaction(() -> register(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                received.add("sent");
            }

            @Override
            public void afterCompletion(int status) {
                received.add("cleaned by " + Thread.currentThread().getName());
            }
        }));

        callbacks.fire(KEY, true);

        awaitReceived("sent", "cleaned by concordat-after-outcome-1");
    }

    @Test
    void duplicateOutcomeRunsCallbacksOnce() {
        inTransaction(() -> register(new AfterCommitCallback()));

        callbacks.fire(KEY, true);
        callbacks.fire(KEY, true);

        awaitReceived("sent by concordat-after-outcome-1");
    }

    @Test
    void afterCommitDoesNotRunAfterAnAbort() {
        inTransaction(() -> {
            register(new AfterCommitCallback());
            register(new StatusCallback());
        });

        callbacks.fire(KEY, false);

        awaitReceived("after completion " + TransactionSynchronization.STATUS_ROLLED_BACK);
    }

    /** A callback that reads the status. */
    private final class StatusCallback implements TransactionSynchronization {
        @Override
        public void afterCompletion(int status) {
            received.add("after completion " + status);
        }
    }

    /** A callback that ignores the status and is not in any known package. */
    private final class CleanupCallback implements TransactionSynchronization {
        @Override
        public void afterCompletion(int status) {
            received.add("cleaned on " + Thread.currentThread().getName());
        }
    }

    @Test
    void callbackThatIgnoresTheStatusRunsOnItsOwnThread() {
        inTransaction(() -> register(new CleanupCallback()));

        assertThat(received)
                .containsExactly("cleaned on " + Thread.currentThread().getName());
        callbacks.fire(KEY, true);
        assertThat(received).hasSize(1);
    }

    /** A callback that is bound to the thread, as connections and sessions are. */
    private final class Session implements TransactionSynchronization {
        @Override
        public void suspend() {
            received.add("suspended");
        }

        @Override
        public void afterCompletion(int status) {
            received.add(
                    "session closed " + status + " on " + Thread.currentThread().getName());
        }
    }

    @Test
    void threadBoundCallbackEndsWithItsLocalTransaction() {
        inTransaction(() -> register(new Session()));

        assertThat(received)
                .containsExactly("session closed 0 on " + Thread.currentThread().getName());
    }

    @Test
    void eventListenersRunInTheirPhases() {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.register(Listening.class);
            context.registerBean(Listeners.class, () -> new Listeners(received));
            context.refresh();

            inTransaction(() -> context.publishEvent("a"));
            assertThat(received).containsExactly("before a");
            callbacks.fire(KEY, true);
            Awaitility.await().atMost(WAIT_LIMIT).until(() -> received.size() == 3);
            assertThat(received).containsExactlyInAnyOrder("before a", "committed a", "completed a");

            received.clear();
            inTransaction(() -> context.publishEvent("b"));
            callbacks.fire(KEY, false);
            Awaitility.await().atMost(WAIT_LIMIT).until(() -> received.size() == 3);
            assertThat(received).containsExactlyInAnyOrder("before b", "rolled back b", "completed b");
        }
    }

    @EnableTransactionManagement
    static class Listening {}

    static final class Listeners {

        private final List<String> received;

        Listeners(List<String> received) {
            this.received = received;
        }

        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        public void before(String event) {
            received.add("before " + event);
        }

        @TransactionalEventListener
        public void committed(String event) {
            received.add("committed " + event);
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        public void rolledBack(String event) {
            received.add("rolled back " + event);
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
        public void completed(String event) {
            received.add("completed " + event);
        }
    }

    @Test
    void transactionAwareCacheStoresOnlyCommittedValues() {
        ConcurrentMapCacheManager target = new ConcurrentMapCacheManager("notes");
        TransactionAwareCacheManagerProxy caches = new TransactionAwareCacheManagerProxy(target);
        inTransaction(() -> Objects.requireNonNull(caches.getCache("notes")).put("a", "prepared only"));
        var cache = Objects.requireNonNull(target.getCache("notes"));
        assertThat(cache.get("a")).isNull();

        callbacks.fire(KEY, false);
        inTransaction(() -> Objects.requireNonNull(caches.getCache("notes")).put("b", "committed"));
        callbacks.fire(KEY, true);

        Awaitility.await().atMost(WAIT_LIMIT).until(() -> cache.get("b") != null);
        assertThat(cache.get("a")).isNull();
    }

    @Test
    void callbacksOfAReadOnlyBranchRunImmediately() {
        local.next = null;

        inTransaction(() -> register(new AfterCommitCallback()));

        assertThat(received).containsExactly("sent by " + Thread.currentThread().getName());
    }

    @Test
    void callbacksOfALocalRollbackRunImmediately() {
        new TransactionTemplate(local).executeWithoutResult(status -> {
            register(new StatusCallback());
            status.setRollbackOnly();
        });

        assertThat(received).containsExactly("after completion " + TransactionSynchronization.STATUS_ROLLED_BACK);
    }

    /** A transaction of one database that runs inside that of another prepares first. */
    @Test
    void deferredCallbackStillGetsTheOuterBeforeCommit() {
        local.next = null;
        inTransaction(() -> {
            register(new AfterCommitCallback());
            register(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    received.add("before commit");
                }

                @Override
                public void afterCommit() {
                    received.add("after commit");
                }
            });
            callbacks.defer(KEY);
        });

        assertThat(received).containsExactly("before commit");
    }

    @Test
    void outerRollbackCompletesADeferredCallback() {
        new TransactionTemplate(local).executeWithoutResult(status -> {
            register(new StatusCallback());
            callbacks.defer(KEY);
            status.setRollbackOnly();
        });

        assertThat(received).containsExactly("after completion " + TransactionSynchronization.STATUS_ROLLED_BACK);
        callbacks.fire(KEY, true);
        assertThat(received).hasSize(1);
    }

    @Test
    void errorInOneCallbackDoesNotStopTheOthers() {
        inTransaction(() -> {
            register(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    throw new NoClassDefFoundError("a test's");
                }
            });
            register(new AfterCommitCallback());
        });

        callbacks.fire(KEY, true);

        awaitReceived("sent by concordat-after-outcome-1");
    }

    @Test
    void slowCallbackDelaysNoCallerAndNoneIsDropped() throws InterruptedException {
        CountDownLatch slow = new CountDownLatch(1);
        CountDownLatch begun = new CountDownLatch(1);
        inTransaction(() -> register(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                begun.countDown();
                try {
                    slow.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }));
        callbacks.fire(KEY, true);
        begun.await();

        for (String branch : List.of("2", "3", "4")) {
            local.next = key(branch);
            inTransaction(() -> register(new AfterCommitCallback()));
            callbacks.fire(key(branch), true);
        }
        slow.countDown();

        String sent = "sent by concordat-after-outcome-1";
        awaitReceived(sent, sent, sent);
    }

    @Test
    void callbackIsDroppedAfterWaitingTooLongForAnOutcome() {
        inTransaction(() -> register(new AfterCommitCallback()));
        now.addAndGet(Duration.ofHours(1).toNanos());

        local.next = key("2");
        inTransaction(() -> register(new StatusCallback()));
        callbacks.fire(KEY, true);
        callbacks.fire(key("2"), true);

        awaitReceived("after completion " + TransactionSynchronization.STATUS_COMMITTED);
    }
}
