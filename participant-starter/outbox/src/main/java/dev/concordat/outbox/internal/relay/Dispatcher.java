package dev.concordat.outbox.internal.relay;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.store.RelayQueue;
import dev.concordat.participant.internal.support.DaemonThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Reads messages and publishes them on worker threads, in one batch per destination. It reads past the destinations that
 * are busy, so neither their backlog nor their brokers delay the others. Not thread-safe.
 */
final class Dispatcher {

    /** Batches that wait for overdue acknowledgements keep their threads, of which one destination must not take all. */
    private static final int BATCHES_PER_DESTINATION = 6;

    /** With more than this in memory, reads are small. */
    private static final long MAX_BYTES = 32L * 1024 * 1024;

    private static final int SMALL_READ = 10;
    private static final int MAX_FAILING = 2_000;

    /** Reading past a backlog scans it, so a read that finds nothing is followed by a pause of a multiple of its duration. */
    private static final int SCAN_PAUSE_FACTOR = 8;

    private static final Duration MAX_SCAN_PAUSE = Duration.ofMillis(500);
    private static final Duration BYPASS_INTERVAL = Duration.ofMillis(200);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

    private final Kind kind;
    private final Channel channel;
    private final RelaySettings settings;
    private final Runnable onCompletion;
    private final ThreadPoolExecutor workers;
    private final List<Batch> running = new ArrayList<>();
    private final Map<String, Long> pausedUntil = new HashMap<>();
    private final Set<String> failing = new HashSet<>();
    private long nextScanAt = System.nanoTime();
    private long nextBypassAt = System.nanoTime();
    private boolean released;
    private boolean hasBacklog;

    /** Retries have threads of their own, so that any number of them leaves room for first attempts. */
    enum Kind {
        FIRST_ATTEMPTS(32),
        RETRIES(8);

        private final int threads;

        Kind(int threads) {
            this.threads = threads;
        }
    }

    Dispatcher(Kind kind, Channel channel, RelaySettings settings, Runnable onCompletion) {
        this.kind = kind;
        this.channel = channel;
        this.settings = settings;
        this.onCompletion = onCompletion;
        workers = new ThreadPoolExecutor(
                1,
                kind.threads,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                DaemonThreads.numbered("concordat-outbox-" + channel.name() + "-"));
        workers.allowCoreThreadTimeOut(true);
    }

    /** Starts batches for the destinations that are free. */
    void dispatch(RelayQueue queue) {
        boolean read = released || isScanDue() || (kind == Kind.FIRST_ATTEMPTS && isIdle());
        released = false;
        if (!hasBacklog || failing.size() > MAX_FAILING) {
            failing.clear();
        }
        if (read && !failing.isEmpty() && System.nanoTime() - nextBypassAt >= 0 && running.size() < kind.threads) {
            bypassFailures(queue);
            nextBypassAt = System.nanoTime() + BYPASS_INTERVAL.toNanos();
        }
        while (read && running.size() < kind.threads) {
            boolean unrestricted = isIdle();
            RelayQueue.Page page = read(queue, Set.of());
            start(page);
            hasBacklog = page.truncated() || (hasBacklog && !unrestricted);
            read = page.truncated() && isScanDue() && !settings.hook().replacesBrokers();
        }
    }

    /** Lets other destinations, and the newest keys of any destination, overtake a backlog whose messages fail. */
    private void bypassFailures(RelayQueue queue) {
        RelayQueue.Page others = read(queue, failing);
        start(others);
        if (!others.truncated()) {
            failing.clear();
        }
        if (kind == Kind.FIRST_ATTEMPTS) {
            start(queue.nextOfNewestLanes(limit(), exclusions(Set.of())));
        }
    }

    private int limit() {
        return running.stream().mapToLong(Batch::bytes).sum() > MAX_BYTES
                ? Math.min(SMALL_READ, settings.batchSize())
                : settings.batchSize();
    }

    private RelayQueue.Page read(RelayQueue queue, Set<String> skipped) {
        long start = System.nanoTime();
        RelayQueue.Page page = kind == Kind.RETRIES
                ? queue.retries(limit(), exclusions(skipped))
                : queue.next(limit(), exclusions(skipped));
        if (page.entries().isEmpty()) {
            long now = System.nanoTime();
            nextScanAt = now
                    + Math.min((now - start) * SCAN_PAUSE_FACTOR, MAX_SCAN_PAUSE.toNanos())
                    + (kind == Kind.RETRIES ? RETRY_PAUSE.toNanos() : 0);
        }
        return page;
    }

    private boolean isScanDue() {
        return System.nanoTime() - nextScanAt >= 0;
    }

    private RelayQueue.Exclusions exclusions(Set<String> skipped) {
        pausedUntil.values().removeIf(end -> System.nanoTime() - end >= 0);
        Set<String> destinations = new HashSet<>(pausedUntil.keySet());
        destinations.addAll(skipped);
        Set<Long> lanes = new HashSet<>();
        Map<String, Integer> batches = new HashMap<>();
        for (Batch batch : running) {
            lanes.addAll(batch.overdue());
            if (batch.overdue().isEmpty()
                    || batches.merge(batch.destination(), 1, Integer::sum) >= BATCHES_PER_DESTINATION) {
                destinations.add(batch.destination());
            }
        }
        return new RelayQueue.Exclusions(destinations, lanes);
    }

    private void start(RelayQueue.Page page) {
        if (page.entries().isEmpty()) {
            return;
        }
        settings.hook()
                .beforePublish(
                        page.entries().stream().map(RelayQueue.Entry::message).toList());
        if (settings.hook().replacesBrokers()) {
            start(new Batch(page.entries()), Runnable::run);
            return;
        }
        page.entries().stream()
                .collect(Collectors.groupingBy(
                        entry -> entry.message().destination(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(entries -> start(new Batch(entries), workers));
    }

    private void start(Batch batch, Executor executor) {
        running.add(batch);
        // A pool starts a thread for every task until it has its core size, even if others are idle.
        workers.setCorePoolSize(Math.min(running.size(), kind.threads));
        executor.execute(() -> {
            batch.publish(channel, settings.hook());
            onCompletion.run();
        });
    }

    /** Stores the results of the batches, and releases the destinations of those that have ended. */
    void settle(RelayQueue queue, RelayEvents events) {
        for (Batch batch : List.copyOf(running)) {
            boolean ended = batch.settle(queue, events);
            if (ended ? batch.hasFailures() : !batch.overdue().isEmpty()) {
                failing.add(batch.destination());
            }
            if (ended) {
                running.remove(batch);
                released = true;
                if (!batch.hasReachedBroker()) {
                    pause(batch, settings.pollInterval());
                } else if (kind == Kind.RETRIES && !batch.hasPublished()) {
                    pause(batch, RETRY_PAUSE);
                }
            }
        }
    }

    private void pause(Batch batch, Duration pause) {
        pausedUntil.put(batch.destination(), System.nanoTime() + pause.toNanos());
    }

    boolean isIdle() {
        return running.isEmpty();
    }

    /** Interrupts the workers. */
    void stop() {
        workers.shutdownNow();
    }

    /** Stores the results of unfinished batches too, so that a shutdown repeats only the messages in flight. */
    void storeResults(RelayQueue queue, RelayEvents events) {
        running.forEach(batch -> batch.storeResults(queue, events));
    }
}
