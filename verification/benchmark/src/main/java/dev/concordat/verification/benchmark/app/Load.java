package dev.concordat.verification.benchmark.app;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/**
 * Callers that each start a transfer between random accounts as soon as their previous one has returned.
 *
 * @param remote whether a transfer calls two services, instead of writing to both databases itself
 * @param rows the number of accounts in use per database
 */
public record Load(boolean remote, int callers, int rows) {

    /** The measurements of a run, with latencies in milliseconds. */
    public record Result(int transfers, int failures, double perSecond, double p50, double p99) {}

    interface Transfer {
        void run(int from, int to) throws Exception;
    }

    Result run(Duration length, Transfer transfer) {
        Queue<Long> latencies = new ConcurrentLinkedQueue<>();
        AtomicInteger failures = new AtomicInteger();
        long start = System.nanoTime();
        try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
            for (int i = 0; i < callers; i++) {
                threads.execute(() -> call(transfer, start + length.toNanos(), latencies, failures));
            }
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        double[] millis =
                latencies.stream().mapToDouble(nanos -> nanos / 1e6).sorted().toArray();
        int count = millis.length;
        return count == 0
                ? new Result(0, failures.get(), 0, 0, 0)
                : new Result(count, failures.get(), count / seconds, millis[count / 2], millis[count * 99 / 100]);
    }

    private void call(Transfer transfer, long deadline, Queue<Long> latencies, AtomicInteger failures) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        for (long begin = System.nanoTime(); begin - deadline < 0; begin = System.nanoTime()) {
            try {
                transfer.run(random.nextInt(rows), random.nextInt(rows));
                latencies.add(System.nanoTime() - begin);
            } catch (Exception e) {
                if (failures.getAndIncrement() == 0) {
                    LoggerFactory.getLogger(Load.class).warn("A transfer failed", e);
                }
            }
        }
    }
}
