package dev.concordat.verification.benchmark.app;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.slf4j.LoggerFactory;

/**
 * Callers that each start a transaction on random accounts as soon as their previous one has returned.
 *
 * @param rows the number of accounts in use per database
 * @param transfers the number of transfers in a transaction, each of which writes once to both databases
 */
public record Load(Flow flow, int callers, int rows, int transfers) {

    /** The number of rows that an order inserts. */
    public static final int ORDER_LINES = 5;

    /** What a transaction does. */
    public enum Flow {
        /** Writes to both databases itself. */
        LOCAL,
        /** Calls two services. */
        REMOTE,
        /** Calls two services, and begins and commits with plain REST requests. */
        REST,
        /** Inserts an order's rows, calls two services, and updates the rows in a second local transaction. */
        ORDER,
        /** The same in one local transaction, which stays open during the calls. */
        ORDER_JOINED
    }

    /**
     * The measurements of a run, with latencies in milliseconds.
     *
     * @param lastCalls the median latency of the last calls of the transactions
     */
    public record Result(int committed, int failed, double perSecond, double p50, double p99, double lastCalls) {}

    interface Transaction {
        /** Reports the nanoseconds of each of its last calls to {@code lastCalls}. */
        void run(int from, int to, LongConsumer lastCalls) throws Exception;
    }

    public boolean placesOrders() {
        return flow == Flow.ORDER || flow == Flow.ORDER_JOINED;
    }

    /** Uses plain threads, because strict mode treats the tasks of a JDK executor differently from requests. */
    Result run(Duration length, Transaction transaction) throws InterruptedException {
        Samples samples = new Samples();
        long start = System.nanoTime();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            threads.add(Thread.ofPlatform().start(() -> call(transaction, start + length.toNanos(), samples)));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return samples.result((System.nanoTime() - start) / 1e9);
    }

    private void call(Transaction transaction, long deadline, Samples samples) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        for (long begin = System.nanoTime(); begin - deadline < 0; begin = System.nanoTime()) {
            try {
                transaction.run(random.nextInt(rows), random.nextInt(rows), samples.lastCalls::add);
                samples.committed.add(System.nanoTime() - begin);
            } catch (Exception | LinkageError e) {
                if (samples.failed.getAndIncrement() == 0) {
                    LoggerFactory.getLogger(Load.class).warn("A transaction failed", e);
                }
            }
        }
    }

    private static final class Samples {

        final Queue<Long> committed = new ConcurrentLinkedQueue<>();
        final Queue<Long> lastCalls = new ConcurrentLinkedQueue<>();
        final AtomicInteger failed = new AtomicInteger();

        Result result(double seconds) {
            int count = committed.size();
            return new Result(
                    count,
                    failed.get(),
                    count / seconds,
                    millis(committed, 50),
                    millis(committed, 99),
                    millis(lastCalls, 50));
        }

        private static double millis(Queue<Long> nanos, int percentile) {
            return nanos.stream()
                    .sorted()
                    .skip((long) nanos.size() * percentile / 100)
                    .mapToDouble(value -> value / 1e6)
                    .findFirst()
                    .orElse(0);
        }
    }
}
