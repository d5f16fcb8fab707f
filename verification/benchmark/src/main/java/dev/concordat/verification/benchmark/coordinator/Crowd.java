package dev.concordat.verification.benchmark.coordinator;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.concordat.protocol.Limits;
import dev.concordat.verification.support.KeptConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Runs many callers against one node for some seconds, each on its own connection, and counts their commits. */
final class Crowd {

    private static final String BRANCHES =
            "\"branches\":[{\"branch\":\"1\",\"participant\":\"bank\",\"vote\":\"prepared\"}]}";

    private final Queue<Long> nanosOfPatient = new ConcurrentLinkedQueue<>();
    private final Queue<Long> nanosOfOthers = new ConcurrentLinkedQueue<>();
    private final AtomicLong committed = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    private double seconds;

    private Crowd() {}

    /** When a caller sends the next request. */
    enum Pace {
        /** Immediately, except that the caller honours Retry-After when it is rejected. */
        PATIENT,
        AT_ONCE,
        /** Once per period, skipping periods in which the caller still waits for the last response. */
        BY_THE_CLOCK
    }

    /**
     * A group of callers with the same behaviour.
     *
     * @param commits per request
     * @param period in nanoseconds, for callers at a fixed rate
     */
    record Callers(int count, int commits, Pace pace, long period) {}

    static Callers patient(int count, int commits) {
        return new Callers(count, commits, Pace.PATIENT, 0);
    }

    static Callers impatient(int count) {
        return new Callers(count, 1, Pace.AT_ONCE, 0);
    }

    /**
     * Returns callers that send at a fixed rate.
     *
     * @param rate total commits per second, sent in full requests
     */
    static Callers byTheClock(int count, double rate) {
        long period = Math.round(count * Limits.MAX_COMMITS / rate * SECONDS.toNanos(1));
        return new Callers(count, Limits.MAX_COMMITS, Pace.BY_THE_CLOCK, period);
    }

    static Crowd run(int port, List<Callers> all, int seconds) throws InterruptedException {
        Crowd crowd = new Crowd();
        long begin = System.nanoTime();
        long end = begin + SECONDS.toNanos(seconds);
        List<Thread> threads = new ArrayList<>();
        for (Callers callers : all) {
            for (int i = 0; i < callers.count(); i++) {
                threads.add(Thread.ofVirtual().start(() -> crowd.call(port, callers, end)));
            }
        }
        for (Thread thread : threads) {
            thread.join();
        }
        crowd.seconds = Math.max(seconds, (System.nanoTime() - begin) / 1e9);
        return crowd;
    }

    private void call(int port, Callers who, long end) {
        long due = System.nanoTime() + (who.pace() == Pace.BY_THE_CLOCK ? upTo(who.period()) : 0);
        try (KeptConnection connection = new KeptConnection(port)) {
            while (due < end) {
                NANOSECONDS.sleep(due - System.nanoTime());
                boolean isServed = commit(connection, who.commits());
                long now = System.nanoTime();
                if (isServed) {
                    (who.pace() == Pace.PATIENT ? nanosOfPatient : nanosOfOthers).add(now - due);
                }
                due = switch (who.pace()) {
                    // Jitter, so that callers do not all retry at the same moment.
                    case PATIENT ->
                        isServed ? now : now + SECONDS.toNanos(connection.retryAfter()) + upTo(SECONDS.toNanos(1));
                    case AT_ONCE -> now;
                    case BY_THE_CLOCK -> due + ((now - due) / who.period() + 1) * who.period();
                };
            }
        } catch (IOException | InterruptedException e) {
            failed.incrementAndGet();
        }
    }

    private static long upTo(long nanos) {
        return ThreadLocalRandom.current().nextLong(nanos);
    }

    private boolean commit(KeptConnection connection, int commits) throws IOException {
        boolean isServed = commits == 1
                ? CommitLoad.isAnswered(connection, BRANCHES)
                : CommitLoad.areAnswered(connection, commits, BRANCHES);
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
    double millisOfAll(double share) {
        return millis(Stream.concat(nanosOfPatient.stream(), nanosOfOthers.stream()), share);
    }

    double millisOfPatient(double share) {
        return millis(nanosOfPatient.stream(), share);
    }

    /** Returns NaN if no request was served. That must not end the run, because the other results matter most then. */
    private static double millis(Stream<Long> nanos, double share) {
        long[] sorted = nanos.mapToLong(Long::longValue).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : NANOSECONDS.toMillis(sorted[(int) (sorted.length * share)]);
    }
}
