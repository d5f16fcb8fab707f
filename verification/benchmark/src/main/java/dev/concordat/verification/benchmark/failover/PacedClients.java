package dev.concordat.verification.benchmark.failover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;

/** Clients that repeat a transaction with a pause in between, and record when each one committed. */
final class PacedClients implements AutoCloseable {

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Queue<Long>> commits = new ArrayList<>();
    private final List<Future<?>> loops = new ArrayList<>();
    private final AtomicInteger failures = new AtomicInteger();
    private volatile boolean running = true;

    /**
     * Starts the clients.
     *
     * @param transaction runs a transaction of the client with this index, and returns whether it committed
     */
    PacedClients(int clients, Duration pause, IntPredicate transaction) {
        for (int i = 0; i < clients; i++) {
            int client = i;
            Queue<Long> own = new ConcurrentLinkedQueue<>();
            commits.add(own);
            loops.add(threads.submit(() -> {
                while (running) {
                    if (transaction.test(client)) {
                        own.add(System.nanoTime());
                    } else {
                        failures.incrementAndGet();
                    }
                    Thread.sleep(pause);
                }
                return null;
            }));
        }
    }

    /** Returns the longest time for which any one client had no commit. */
    Duration longestPause(long from, long to) {
        return Duration.ofNanos(commits.stream()
                .mapToLong(own -> Gaps.longest(own.stream().mapToLong(Long::longValue), from, to))
                .max()
                .orElseThrow());
    }

    long commitsSince(long from) {
        return commits.stream().flatMap(Queue::stream).filter(at -> at > from).count();
    }

    int failures() {
        return failures.get();
    }

    @Override
    public void close() {
        running = false;
        threads.close();
        for (Future<?> loop : loops) {
            if (loop.state() == Future.State.FAILED) {
                throw new IllegalStateException("a client stopped early", loop.exceptionNow());
            }
        }
    }
}
