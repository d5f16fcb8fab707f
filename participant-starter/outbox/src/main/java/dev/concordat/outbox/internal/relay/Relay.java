package dev.concordat.outbox.internal.relay;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.store.OutboxStore;
import dev.concordat.outbox.internal.store.RelayQueue;
import dev.concordat.participant.internal.support.DaemonThreads;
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

    private static final long MAX_IDLE_PAUSE_MILLIS = 25;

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

    private enum RoundResult {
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
        thread = DaemonThreads.named("concordat-outbox-" + channel.name()).newThread(this::run);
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
    void shutdown() {
        stopping = true;
        wakeUps.release();
    }

    /** Waits until the deadline for the relay to end, and then interrupts it. Unpublished messages stay stored. */
    void awaitTermination(long deadline) throws InterruptedException {
        TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
        thread.interrupt();
        thread.join(1_000);
    }

    private void run() {
        try {
            int repeats = 0;
            RoundResult previous = RoundResult.PROGRESS;
            while (!Thread.currentThread().isInterrupted()) {
                boolean last = stopping;
                wakeUps.drainPermits();
                RoundResult roundResult = runRound();
                if (last && roundResult != RoundResult.PROGRESS) {
                    return;
                }
                repeats = roundResult == previous ? Math.min(repeats + 1, 1_000) : 0;
                previous = roundResult;
                pause(roundResult, repeats);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            dispatchers.forEach(Dispatcher::stop);
        }
    }

    private void pause(RoundResult roundResult, int repeats) throws InterruptedException {
        long interval = settings.pollInterval().toMillis();
        if (roundResult == RoundResult.EMPTY) {
            // Every commit wakes the relay. This limits its queries while commits bring no messages.
            Thread.sleep(Math.min(repeats * 5L, MAX_IDLE_PAUSE_MILLIS));
            var unused = wakeUps.tryAcquire(interval, TimeUnit.MILLISECONDS);
        } else if (roundResult != RoundResult.PROGRESS && !stopping) {
            Thread.sleep(
                    roundResult == RoundResult.BUSY
                            ? Math.min(interval, (repeats + 1) * BUSY_PAUSE.toMillis())
                            : interval);
        }
    }

    private RoundResult runRound() {
        try {
            return store.withChannelLock(channel.name(), this::publish).orElse(RoundResult.BUSY);
        } catch (SQLException | RuntimeException | LinkageError e) {
            if (!stopping) {
                events.onDatabaseFailure(channel.name(), e);
            }
            return RoundResult.FAILED;
        }
    }

    /** Keeps the lock until no batch is in flight, because another instance would repeat their messages. */
    private RoundResult publish(RelayQueue queue) {
        try {
            do {
                dispatchers.forEach(dispatcher -> dispatcher.dispatch(queue));
                if (isIdle()) {
                    return RoundResult.EMPTY;
                }
                var unused = wakeUps.tryAcquire(LOCKED_POLL_MILLIS, TimeUnit.MILLISECONDS);
                wakeUps.drainPermits();
                dispatchers.forEach(dispatcher -> dispatcher.settle(queue, events));
            } while (!isIdle());
            return RoundResult.PROGRESS;
        } catch (InterruptedException e) {
            dispatchers.forEach(Dispatcher::stop);
            try {
                dispatchers.forEach(dispatcher -> dispatcher.storeResults(queue, events));
            } finally {
                Thread.currentThread().interrupt();
            }
            return RoundResult.FAILED;
        }
    }

    private boolean isIdle() {
        return dispatchers.stream().allMatch(Dispatcher::isIdle);
    }
}
