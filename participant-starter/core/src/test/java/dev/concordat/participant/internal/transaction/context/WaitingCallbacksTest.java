package dev.concordat.participant.internal.transaction.context;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests several callbacks of one prepared local transaction, and callbacks for which no thread is available. */
class WaitingCallbacksTest {

    private static final BranchKey KEY = key("1");

    private final AtomicLong now = new AtomicLong();
    private final CallbackThreads threads = new CallbackThreads(1, 1, Duration.ofSeconds(5));
    private final DeferredCallbacks callbacks = new DeferredCallbacks(threads, Duration.ofHours(1), now::get);
    private final List<String> received = new ArrayList<>();
    private final CountDownLatch fired = new CountDownLatch(1);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    private static BranchKey key(String branch) {
        return new BranchKey(TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]), new BranchId(branch));
    }

    @BeforeEach
    void begin() {
        TransactionSynchronizationManager.initSynchronization();
        log.start();
        ((Logger) LoggerFactory.getLogger(DeferredCallbacks.class)).addAppender(log);
    }

    @AfterEach
    void end() {
        ((Logger) LoggerFactory.getLogger(DeferredCallbacks.class)).detachAppender(log);
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.clearSynchronization();
        }
        threads.close();
    }

    private final class RecordingCallback implements TransactionSynchronization {

        private final String name;

        RecordingCallback(String name) {
            this.name = name;
        }

        @Override
        public void afterCommit() {
            synchronized (received) {
                received.add(name);
            }
        }

        @Override
        public void afterCompletion(int status) {
            synchronized (received) {
                received.add(name + " " + status);
            }
            if (name.equals("last")) {
                fired.countDown();
            }
        }
    }

    private static void rollBack(int which) {
        TransactionSynchronizationManager.getSynchronizations()
                .get(which)
                .afterCompletion(TransactionSynchronization.STATUS_ROLLED_BACK);
    }

    @Test
    void completedCallbackDoesNotBlockTheOthers() throws Exception {
        TransactionSynchronizationManager.registerSynchronization(new RecordingCallback("first"));
        TransactionSynchronizationManager.registerSynchronization(new RecordingCallback("last"));
        callbacks.defer(KEY);

        rollBack(0);
        assertThat(received).containsExactly("first 1");
        callbacks.fire(KEY, true);

        assertThat(fired.await(20, TimeUnit.SECONDS)).isTrue();
        assertThat(received).containsExactly("first 1", "last", "last 0");
    }

    @Test
    void callbackThatGotTheOutcomeGetsNoLocalRollback() throws Exception {
        TransactionSynchronizationManager.registerSynchronization(new RecordingCallback("last"));
        callbacks.defer(KEY);
        callbacks.fire(KEY, false);
        assertThat(fired.await(20, TimeUnit.SECONDS)).isTrue();

        rollBack(0);

        assertThat(received).containsExactly("last 1");
    }

    @Test
    void deferredCallbackIsNotDeferredTwice() {
        TransactionSynchronizationManager.registerSynchronization(new RecordingCallback("last"));
        callbacks.defer(KEY);
        List<TransactionSynchronization> held = TransactionSynchronizationManager.getSynchronizations();

        callbacks.defer(key("2"));

        assertThat(TransactionSynchronizationManager.getSynchronizations()).isEqualTo(held);
    }

    @Test
    void warnsOnlyAboutDroppedCallbacks() {
        TransactionSynchronizationManager.registerSynchronization(new RecordingCallback("last"));
        callbacks.defer(KEY);
        assertThat(log.list).isEmpty();

        now.addAndGet(Duration.ofHours(1).toNanos());
        TransactionSynchronizationManager.registerSynchronization(new RecordingCallback("next"));
        callbacks.defer(key("2"));

        assertThat(log.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage)
                .asString()
                .startsWith("Dropped after-completion callbacks, because their outcome")
                .endsWith("branches=1");
    }

    @Test
    void callbacksBeyondTheQueueRunOnceAThreadIsFree() throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CountDownLatch gate = new CountDownLatch(1);
        callbacks.fire(KEY, true);
        threads.trySubmit(() -> {
            running.countDown();
            try {
                gate.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        assertThat(running.await(20, TimeUnit.SECONDS)).isTrue();
        for (String branch : List.of("1", "2")) {
            TransactionSynchronizationManager.clearSynchronization();
            TransactionSynchronizationManager.initSynchronization();
            TransactionSynchronizationManager.registerSynchronization(new RecordingCallback("last"));
            callbacks.defer(key(branch));
        }

        callbacks.fire(key("1"), true);
        callbacks.fire(key("2"), true);
        gate.countDown();
        threads.drain();

        assertThat(received).containsExactly("last", "last 0", "last", "last 0");
        assertThat(log.list).isEmpty();
    }
}
