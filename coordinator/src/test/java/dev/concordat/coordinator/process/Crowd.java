package dev.concordat.coordinator.process;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.concordat.protocol.Limits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Callers of one node for some seconds, each over a connection of its own, and what became of their commits. */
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
        /** At once, but after a refusal when he was told to. */
        PATIENT,
        AT_ONCE,
        /** Once in each period, but for those in which he still waits for the last answer. */
        BY_THE_CLOCK
    }

    /**
     * @param commits in each request
     * @param period nanoseconds, for those who go by the clock
     */
    record Callers(int count, int commits, Pace pace, long period) {}

    static Callers patient(int count, int commits) {
        return new Callers(count, commits, Pace.PATIENT, 0);
    }

    static Callers impatient(int count) {
        return new Callers(count, 1, Pace.AT_ONCE, 0);
    }

    /** @param rate commits a second of all, in requests that are full */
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
                    // Not all come back on the second.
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
                ? CommitLoad.isAnswered(connection, CommitLoad.JSON, BRANCHES)
                : CommitLoad.areAnswered(connection, commits, BRANCHES);
        boolean isRefused = connection.status() == 503 && connection.body().contains("overloaded");
        (isServed ? committed : isRefused ? refused : failed).addAndGet(commits);
        return isServed;
    }

    /** Until the last answer. */
    double seconds() {
        return seconds;
    }

    long committed() {
        return committed.get();
    }

    /** Commits whose request was answered 503 {@code overloaded}. */
    long refused() {
        return refused.get();
    }

    /** Those that ended in any other way, and broken connections. */
    long failed() {
        return failed.get();
    }

    /** Within which that share of the served requests was answered. */
    double millisOfAll(double share) {
        return millis(Stream.concat(nanosOfPatient.stream(), nanosOfOthers.stream()), share);
    }

    double millisOfPatient(double share) {
        return millis(nanosOfPatient.stream(), share);
    }

    /** Not a number if nobody got in, which must not end the run: the other figures are wanted just then. */
    private static double millis(Stream<Long> nanos, double share) {
        long[] sorted = nanos.mapToLong(Long::longValue).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : NANOSECONDS.toMillis(sorted[(int) (sorted.length * share)]);
    }
}
