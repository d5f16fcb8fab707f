package dev.concordat.verification.benchmark.app;

import dev.concordat.verification.benchmark.tpcc.orders.UnknownItemException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/** Collects the measurements of concurrent callers. */
final class Samples {

    final Recorder measured = new Recorder();
    final Recorder payments = new Recorder();
    final Queue<Double> lastCalls = new ConcurrentLinkedQueue<>();
    private final long start = System.nanoTime();

    interface Transaction {
        void run() throws Exception;
    }

    Result result() {
        return new Result(millisSince(start) / 1e3, measured.outcomes(), payments.outcomes(), List.copyOf(lastCalls));
    }

    static double millisSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) / 1e6;
    }

    static final class Recorder {

        private final Queue<Double> latencies = new ConcurrentLinkedQueue<>();
        private final AtomicInteger rolledBack = new AtomicInteger();
        private final AtomicInteger failed = new AtomicInteger();

        void record(Transaction transaction) {
            long begin = System.nanoTime();
            try {
                transaction.run();
                latencies.add(millisSince(begin));
            } catch (UnknownItemException expected) {
                rolledBack.incrementAndGet();
            } catch (Exception | LinkageError e) {
                if (failed.getAndIncrement() == 0) {
                    LoggerFactory.getLogger(Samples.class).warn("A transaction failed", e);
                }
            }
        }

        private Result.Outcomes outcomes() {
            return new Result.Outcomes(List.copyOf(latencies), rolledBack.get(), failed.get());
        }
    }
}
