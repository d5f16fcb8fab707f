package dev.concordat.verification.benchmark.coordinator;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.concordat.protocol.Limits;
import dev.concordat.verification.support.KeepAliveConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Runs many callers against one node for some seconds, each on its own connection, and counts their commits. */
final class OverloadRun {

    private static final String BRANCHES =
            "\"branches\":[{\"branch\":\"1\",\"participant\":\"bank\",\"vote\":\"prepared\"}]}";

    private final Queue<Long> backoffLatencies = new ConcurrentLinkedQueue<>();
    private final Queue<Long> otherLatencies = new ConcurrentLinkedQueue<>();
    private final AtomicLong committed = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    private double seconds;

    private OverloadRun() {}

    /** When a caller sends the next request. */
    enum Pace {
        /** Immediately, except that the caller honours Retry-After when it is rejected. */
        BACK_OFF,
        IMMEDIATE,
        /** Once per period, skipping periods in which the caller still waits for the last response. */
        FIXED_RATE
    }

    /**
     * A group of callers with the same behaviour.
     *
     * @param commits per request
     * @param period in nanoseconds, for callers at a fixed rate
     */
    record Callers(int count, int commits, Pace pace, long period) {}

    static Callers withBackoff(int count, int commits) {
        return new Callers(count, commits, Pace.BACK_OFF, 0);
    }

    static Callers withoutBackoff(int count) {
        return new Callers(count, 1, Pace.IMMEDIATE, 0);
    }

    /**
     * Returns callers that send at a fixed rate.
     *
     * @param rate total commits per second, sent in full requests
     */
    static Callers atFixedRate(int count, double rate) {
        long period = Math.round(count * Limits.MAX_COMMITS / rate * SECONDS.toNanos(1));
        return new Callers(count, Limits.MAX_COMMITS, Pace.FIXED_RATE, period);
    }

    static OverloadRun run(int port, List<Callers> groups, int seconds) throws InterruptedException {
        OverloadRun overloadRun = new OverloadRun();
        long begin = System.nanoTime();
        long deadline = begin + SECONDS.toNanos(seconds);
        List<Thread> threads = new ArrayList<>();
        for (Callers callers : groups) {
            for (int i = 0; i < callers.count(); i++) {
                threads.add(Thread.ofVirtual().start(() -> overloadRun.call(port, callers, deadline)));
            }
        }
        for (Thread thread : threads) {
            thread.join();
        }
        overloadRun.seconds = Math.max(seconds, (System.nanoTime() - begin) / 1e9);
        return overloadRun;
    }

    private void call(int port, Callers group, long deadline) {
        long due = System.nanoTime() + (group.pace() == Pace.FIXED_RATE ? randomBelow(group.period()) : 0);
        try (KeepAliveConnection connection = new KeepAliveConnection(port)) {
            while (due < deadline) {
                NANOSECONDS.sleep(due - System.nanoTime());
                boolean isServed = commit(connection, group.commits());
                long now = System.nanoTime();
                if (isServed) {
                    (group.pace() == Pace.BACK_OFF ? backoffLatencies : otherLatencies).add(now - due);
                }
                due = switch (group.pace()) {
                    // Jitter, so that callers do not all retry at the same moment.
                    case BACK_OFF ->
                        isServed
                                ? now
                                : now + SECONDS.toNanos(connection.retryAfter()) + randomBelow(SECONDS.toNanos(1));
                    case IMMEDIATE -> now;
                    case FIXED_RATE -> due + ((now - due) / group.period() + 1) * group.period();
                };
            }
        } catch (IOException | InterruptedException e) {
            failed.incrementAndGet();
        }
    }

    private static long randomBelow(long nanos) {
        return ThreadLocalRandom.current().nextLong(nanos);
    }

    private boolean commit(KeepAliveConnection connection, int commits) throws IOException {
        boolean isServed = commits == 1
                ? CommitLoad.commitOne(connection, BRANCHES)
                : CommitLoad.commitBatch(connection, commits, BRANCHES);
        boolean isRefused = connection.status() == 503 && connection.body().contains("overloaded");
        (isServed ? committed : isRefused ? refused : failed).addAndGet(commits);
        return isServed;
    }

    /** Returns the duration of the run, up to the last response. */
    double seconds() {
        return seconds;
    }

    long committed() {
        return committed.get();
    }

    /** Returns the number of commits rejected with 503 {@code overloaded}. */
    long refused() {
        return refused.get();
    }

    /** Returns the number of other failures, including broken connections. */
    long failed() {
        return failed.get();
    }

    /** Returns the latency of served requests at the given quantile. */
    double latencyMillis(double quantile) {
        return millis(Stream.concat(backoffLatencies.stream(), otherLatencies.stream()), quantile);
    }

    double backoffLatencyMillis(double quantile) {
        return millis(backoffLatencies.stream(), quantile);
    }

    /** Returns NaN if no request was served. That must not end the run, because the other results matter most then. */
    private static double millis(Stream<Long> nanos, double quantile) {
        long[] sorted = nanos.mapToLong(Long::longValue).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : NANOSECONDS.toMillis(sorted[(int) (sorted.length * quantile)]);
    }
}
