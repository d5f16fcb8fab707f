package dev.concordat.verification.support;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The CPU usage of a JVM, as reported by the operating system. Per-thread values are available only on Linux, and are
 * zero elsewhere.
 */
public final class CpuUsage {

    /** Linux counts in hundredths of a second. */
    private static final Duration TICK = Duration.ofMillis(10);

    private static final int USER_TICKS = 11;
    private static final int KERNEL_TICKS = 12;
    private static final int CHILDREN_USER_TICKS = 13;
    private static final int CHILDREN_KERNEL_TICKS = 14;

    private final Duration cpu;
    private final Map<String, ThreadUsage> threads;

    /**
     * The usage of one thread.
     *
     * @param name the first 15 characters of the thread's name
     * @param cpu the CPU time
     * @param waits the number of voluntary context switches
     * @param queued the time spent runnable but waiting for a CPU
     */
    record ThreadUsage(String name, Duration cpu, long waits, Duration queued) {

        static final ThreadUsage NONE = new ThreadUsage("", Duration.ZERO, 0, Duration.ZERO);

        ThreadUsage since(ThreadUsage earlier) {
            return new ThreadUsage(name, cpu.minus(earlier.cpu), waits - earlier.waits, queued.minus(earlier.queued));
        }
    }

    private CpuUsage(Duration cpu, Map<String, ThreadUsage> threads) {
        this.cpu = cpu;
        this.threads = threads;
    }

    /** Returns the usage since the process started. */
    public static CpuUsage of(ProcessHandle process) {
        Map<String, ThreadUsage> threads = new HashMap<>();
        File[] all = new File("/proc/" + process.pid() + "/task").listFiles();
        for (File thread : Objects.requireNonNullElse(all, new File[0])) {
            threads.put(thread.getName(), read(thread));
        }
        return new CpuUsage(process.info().totalCpuDuration().orElse(Duration.ZERO), threads);
    }

    /**
     * Returns the CPU time of the process's exited children, which no longer appear in a process list. Zero on systems
     * other than Linux.
     */
    public static Duration ofExitedChildren(ProcessHandle process) {
        try {
            String[] fields = afterName(Files.readString(Path.of("/proc/" + process.pid() + "/stat")));
            return TICK.multipliedBy(
                    Long.parseLong(fields[CHILDREN_USER_TICKS]) + Long.parseLong(fields[CHILDREN_KERNEL_TICKS]));
        } catch (IOException exited) {
            return Duration.ZERO;
        }
    }

    private static String[] afterName(String stat) {
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    }

    private static ThreadUsage read(File thread) {
        try {
            String stat = Files.readString(thread.toPath().resolve("stat"));
            int nameEnd = stat.lastIndexOf(')');
            String[] fields = afterName(stat);
            long ticks = Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[KERNEL_TICKS]);
            long waits = Files.readAllLines(thread.toPath().resolve("status")).stream()
                    .filter(line -> line.startsWith("voluntary_ctxt_switches"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
            return new ThreadUsage(
                    stat.substring(stat.indexOf('(') + 1, nameEnd), TICK.multipliedBy(ticks), waits, queued(thread));
        } catch (IOException exited) {
            return ThreadUsage.NONE;
        }
    }

    private static Duration queued(File thread) {
        try {
            return Duration.ofNanos(Long.parseLong(
                    Files.readString(thread.toPath().resolve("schedstat")).split(" ", -1)[1]));
        } catch (IOException notCounted) {
            return Duration.ZERO;
        }
    }

    /**
     * Returns the usage since an earlier reading of the same process. Threads that have exited in between count only in
     * {@link #cpu}.
     */
    public CpuUsage since(CpuUsage before) {
        Map<String, ThreadUsage> added = new HashMap<>();
        threads.forEach((id, now) -> {
            ThreadUsage earlier = before.threads.getOrDefault(id, ThreadUsage.NONE);
            if (now.waits() >= earlier.waits()) {
                added.put(id, now.since(earlier));
            }
        });
        return new CpuUsage(cpu.minus(before.cpu), added);
    }

    /** Returns the CPU time of all threads. */
    public Duration cpu() {
        return cpu;
    }

    /** Returns the CPU time of the JIT compilers. */
    public Duration jitTime() {
        return cpuOf(name -> name.contains("CompilerThre"));
    }

    /** Returns the CPU time of garbage collection, for the serial collector or G1. */
    Duration gcTime() {
        return cpuOf(name -> name.equals("VM Thread") || name.startsWith("GC Thread") || name.startsWith("G1 "));
    }

    Duration cpuOf(Predicate<String> name) {
        return sum(name, ThreadUsage::cpu);
    }

    /** Returns how long the matching threads have waited for a CPU. */
    Duration queuedOf(Predicate<String> name) {
        return sum(name, ThreadUsage::queued);
    }

    private Duration sum(Predicate<String> name, Function<ThreadUsage, Duration> time) {
        return threads.values().stream()
                .filter(thread -> name.test(thread.name()))
                .map(time)
                .reduce(Duration.ZERO, Duration::plus);
    }

    long waits() {
        return threads.values().stream().mapToLong(ThreadUsage::waits).sum();
    }
}
