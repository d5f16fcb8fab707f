package dev.concordat.outbox.internal.relay;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import dev.concordat.outbox.internal.store.OutboxStore;
import dev.concordat.outbox.internal.store.RelayQueue;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the messages of one channel from one database, on its own thread. Thread-safe. */
final class Relay {

    private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

    /** The instance that holds the lock may have read its last batch before the commit that woke this one. */
    private static final Duration BUSY_PAUSE = Duration.ofMillis(20);

    private static final long LONGEST_IDLE_PAUSE_MILLIS = 25;
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private final OutboxStore store;
    private final Channel channel;
    private final RelaySettings settings;
    private final LongAdder published;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread;
    private volatile boolean stopping;
    private long warnedAt = System.nanoTime() - WARNING_INTERVAL.toNanos();

    private enum Round {
        PROGRESS,
        EMPTY,
        BUSY,
        FAILED
    }

    Relay(OutboxStore store, Channel channel, RelaySettings settings, LongAdder published) {
        this.store = store;
        this.channel = channel;
        this.settings = settings;
        this.published = published;
        // The thread outlives the transaction that may start it, so it inherits no thread locals.
        thread = new Thread(null, this::run, "concordat-outbox-" + channel.name(), 0, false);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    void wake() {
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    /** Lets the relay end as soon as it has nothing to publish. */
    void finish() {
        stopping = true;
        wakeUps.release();
    }

    /** Waits until the deadline for the relay to end, and then interrupts it. Unpublished messages stay stored. */
    void awaitEnd(long deadline) throws InterruptedException {
        TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
        thread.interrupt();
        thread.join(1_000);
    }

    private void run() {
        try {
            int repeats = 0;
            Round before = Round.PROGRESS;
            while (!Thread.currentThread().isInterrupted()) {
                boolean last = stopping;
                wakeUps.drainPermits();
                Round round = round();
                if (last && round != Round.PROGRESS) {
                    return;
                }
                repeats = round == before ? Math.min(repeats + 1, 1_000) : 0;
                before = round;
                pause(round, repeats);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void pause(Round round, int repeats) throws InterruptedException {
        long interval = settings.pollInterval().toMillis();
        if (round == Round.EMPTY) {
            // Every commit wakes the relay. This limits its queries while commits bring no messages.
            Thread.sleep(Math.min(repeats * 5L, LONGEST_IDLE_PAUSE_MILLIS));
            var unused = wakeUps.tryAcquire(interval, TimeUnit.MILLISECONDS);
        } else if (round != Round.PROGRESS && !stopping) {
            Thread.sleep(round == Round.BUSY ? Math.min(interval, (repeats + 1) * BUSY_PAUSE.toMillis()) : interval);
        }
    }

    private Round round() {
        try {
            return store.exclusively(channel.name(), this::publishBatch).orElse(Round.BUSY);
        } catch (SQLException | RuntimeException | LinkageError e) {
            if (mayWarn()) {
                LOG.warn(
                        "Could not read or update the outbox, retrying, channel={}, problem={}",
                        channel.name(),
                        e.toString());
            }
            return Round.FAILED;
        }
    }

    private Round publishBatch(RelayQueue queue) {
        List<Message> messages = queue.next(settings.batchSize());
        if (messages.isEmpty()) {
            return Round.EMPTY;
        }
        Receipts receipts = new Receipts();
        Round round = publish(messages, receipts);
        queue.settle(receipts);
        published.add(receipts.published().size());
        receipts.failures().stream()
                .findFirst()
                .filter(failure -> mayWarn())
                .ifPresent(failure -> LOG.warn(
                        "Could not publish a message, retrying. Later messages with its key wait, channel={}, id={}, destination={}, problem={}",
                        channel.name(),
                        failure.message().id(),
                        failure.message().destination(),
                        failure.error()));
        return round;
    }

    private Round publish(List<Message> messages, Receipts receipts) {
        try {
            settings.hook().publish(channel, messages, receipts);
            return Round.PROGRESS;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Round.FAILED;
        } catch (Exception e) {
            // One message shows the operator why the broker is unreachable.
            Set<String> done = receipts.published().stream().map(Message::id).collect(Collectors.toSet());
            messages.stream()
                    .filter(message -> !done.contains(message.id()))
                    .findFirst()
                    .ifPresent(message -> receipts.failed(message, Receipts.describe(e)));
            return Round.FAILED;
        }
    }

    private boolean mayWarn() {
        if (stopping || System.nanoTime() - warnedAt < WARNING_INTERVAL.toNanos()) {
            return false;
        }
        warnedAt = System.nanoTime();
        return true;
    }
}
