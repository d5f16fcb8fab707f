package dev.concordat.outbox.internal.relay;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.store.OutboxStore;
import dev.concordat.outbox.internal.store.RelayQueue;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Publishes the messages of one channel from one database. Its thread holds the lock and runs all SQL. Thread-safe. */
final class Relay {

    /** The instance that holds the lock may have read its last batch before the commit that woke this one. */
    private static final Duration BUSY_PAUSE = Duration.ofMillis(20);

    private static final long LONGEST_IDLE_PAUSE_MILLIS = 25;

    /** While this relay holds the lock, it also publishes for other instances, whose commits do not wake it. */
    private static final long LOCKED_POLL_MILLIS = 100;

    private final OutboxStore store;
    private final Channel channel;
    private final RelaySettings settings;
    private final RelayEvents events;
    private final List<Dispatcher> dispatchers;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread;
    private volatile boolean stopping;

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
        events = new RelayEvents(published);
        dispatchers = Stream.of(Dispatcher.Kind.values())
                .map(kind -> new Dispatcher(kind, channel, settings, wakeUps::release))
                .toList();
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
        } finally {
            dispatchers.forEach(Dispatcher::stop);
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
            return store.exclusively(channel.name(), this::publish).orElse(Round.BUSY);
        } catch (SQLException | RuntimeException | LinkageError e) {
            if (!stopping) {
                events.databaseFailed(channel.name(), e);
            }
            return Round.FAILED;
        }
    }

    /** Keeps the lock until no batch is in flight, because another instance would repeat their messages. */
    private Round publish(RelayQueue queue) {
        try {
            do {
                dispatchers.forEach(dispatcher -> dispatcher.dispatch(queue));
                if (isIdle()) {
                    return Round.EMPTY;
                }
                var unused = wakeUps.tryAcquire(LOCKED_POLL_MILLIS, TimeUnit.MILLISECONDS);
                wakeUps.drainPermits();
                dispatchers.forEach(dispatcher -> dispatcher.settle(queue, events));
            } while (!isIdle());
            return Round.PROGRESS;
        } catch (InterruptedException e) {
            dispatchers.forEach(Dispatcher::stop);
            try {
                dispatchers.forEach(dispatcher -> dispatcher.storeResults(queue, events));
            } finally {
                Thread.currentThread().interrupt();
            }
            return Round.FAILED;
        }
    }

    private boolean isIdle() {
        return dispatchers.stream().allMatch(Dispatcher::isIdle);
    }
}
