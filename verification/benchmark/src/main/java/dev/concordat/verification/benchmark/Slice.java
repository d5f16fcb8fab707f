package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.CpuUsage;
import dev.concordat.verification.support.WarmUp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.slf4j.LoggerFactory;

/**
 * The measurements from running one subject for a few seconds.
 *
 * @param perSecond transfers per second
 * @param median the p50 latency in milliseconds
 * @param p99 the p99 latency in milliseconds
 * @param cpu the CPU time per transfer in milliseconds, by process name
 * @param jitShare the JIT compilers' share of the JVMs' CPU time
 * @param flushes flushes of the database's log per transfer
 * @param failed the number of transfers that threw an exception
 */
record Slice(
        double perSecond,
        double median,
        double p99,
        Map<String, Double> cpu,
        double jitShare,
        double flushes,
        long failed) {

    private static final double MILLION = 1e6;

    /** Runs transfers from the given number of callers for the given time. */
    static Slice of(Subject subject, int callers, Duration length, Meter meter) throws InterruptedException {
        Collection<ProcessHandle> jvms = Meter.jvms(subject).values();
        List<CpuUsage> usageBefore = WarmUp.usages(jvms);
        Meter.Reading before = meter.read(subject);
        long start = System.nanoTime();
        long deadline = start + length.toNanos();
        List<Future<Caller>> running = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
            for (int i = 0; i < callers; i++) {
                running.add(threads.submit(() -> new Caller().run(subject, deadline)));
            }
        }
        double seconds = (System.nanoTime() - start) / (MILLION * 1_000);
        Meter.Reading spent = meter.read(subject).since(before);
        double jitShare = WarmUp.jitShare(usageBefore, WarmUp.usages(jvms));
        long[] times = running.stream()
                .flatMapToLong(caller -> Arrays.stream(join(caller).times()))
                .sorted()
                .toArray();
        long failed = running.stream().mapToLong(caller -> join(caller).failed).sum();
        double count = Math.max(1, times.length);
        Map<String, Double> cpu = new TreeMap<>();
        spent.cpu().forEach((processName, time) -> cpu.put(processName, time.toNanos() / MILLION / count));
        return new Slice(
                times.length / seconds,
                quantileMillis(times, 0.5),
                quantileMillis(times, 0.99),
                cpu,
                jitShare,
                spent.flushes() / count,
                failed);
    }

    private static Caller join(Future<Caller> caller) {
        try {
            return caller.get();
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private static double quantileMillis(long[] sorted, double quantile) {
        return sorted.length == 0 ? Double.NaN : sorted[(int) (quantile * (sorted.length - 1))] / MILLION;
    }

    /** A caller that starts the next transfer when the previous one has finished. */
    private static final class Caller {

        private final LongStream.Builder times = LongStream.builder();
        private long failed;

        Caller run(Subject subject, long deadline) {
            Thread.currentThread().setContextClassLoader(subject.getClass().getClassLoader());
            long now = System.nanoTime();
            while (now < deadline) {
                long before = now;
                try {
                    subject.transfer(Accounts.randomId(), Accounts.randomId());
                    now = System.nanoTime();
                    times.add(now - before);
                } catch (Exception e) {
                    if (failed++ == 0) {
                        LoggerFactory.getLogger(Slice.class).warn("A transfer failed, problem={}", e.toString());
                    }
                    now = System.nanoTime();
                }
            }
            return this;
        }

        long[] times() {
            return times.build().toArray();
        }
    }
}
