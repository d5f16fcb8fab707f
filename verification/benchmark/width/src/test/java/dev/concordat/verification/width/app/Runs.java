package dev.concordat.verification.width.app;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntUnaryOperator;
import org.springframework.util.Assert;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Runs the {@link Cases} on request, one operation at a time, and measures this JVM. */
@RestController
public class Runs {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final Duration PENDING_TIMEOUT = Duration.ofSeconds(20);

    private final Cases cases;
    private final Services.Pending pending;

    /** Repeats an operation until it has run that often, and for that long. */
    public record Order(Case row, int size, int operations, Duration time) {}

    /** The totals of an order. The CPU time is that of all Java threads, so it excludes the compilers and the collector. */
    public record Usage(int operations, long writes, long cpuNanos, long allocatedBytes) {}

    Runs(Cases cases, Services.Pending pending) {
        this.cases = cases;
        this.pending = pending;
    }

    @GetMapping("/actuator/health/readiness")
    boolean hasStarter() {
        return Services.HAS_STARTER;
    }

    @GetMapping("/cases")
    List<Case> cases() {
        return List.copyOf(cases.all.keySet());
    }

    @PostMapping("/proofs")
    void prove(@RequestBody Case row) {
        cases.all.get(row).proof().run();
        // What has aborted must never arrive. If it does, the count falls below zero.
        pending.count.set(0);
    }

    @PostMapping("/runs")
    Usage run(@RequestBody Order order) {
        IntUnaryOperator operation = cases.all.get(order.row()).operation();
        Map<Long, Long> cpuBefore = cpuByThread();
        long allocatedBefore = THREADS.getTotalThreadAllocatedBytes();
        long end = System.nanoTime() + order.time().toNanos();
        int operations = 0;
        long writes = 0;
        while (operations < order.operations() || System.nanoTime() - end < 0) {
            writes += operation.applyAsInt(order.size());
            operations++;
        }
        awaitPending();
        long allocated = THREADS.getTotalThreadAllocatedBytes() - allocatedBefore;
        long cpu = cpuByThread().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - cpuBefore.getOrDefault(thread.getKey(), 0L)))
                .sum();
        return new Usage(operations, writes, cpu, allocated);
    }

    @GetMapping("/heap")
    long liveHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Polls without Awaitility, whose thread would add to the measurement. */
    private void awaitPending() {
        long end = System.nanoTime() + PENDING_TIMEOUT.toNanos();
        while (pending.count.get() > 0 && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
        }
        long missing = pending.count.getAndSet(0);
        Assert.state(missing == 0, () -> "Listeners, messages or confirms that are missing: " + missing);
    }

    private static Map<Long, Long> cpuByThread() {
        Map<Long, Long> cpu = new HashMap<>();
        for (long thread : THREADS.getAllThreadIds()) {
            cpu.put(thread, THREADS.getThreadCpuTime(thread));
        }
        return cpu;
    }
}
