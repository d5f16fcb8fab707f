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
public final class Usage {

    /** Linux counts in hundredths of a second. */
    private static final Duration TICK = Duration.ofMillis(10);

    private static final int USER_TICKS = 11;
    private static final int KERNEL_TICKS = 12;
    private static final int CHILDREN_USER_TICKS = 13;
    private static final int CHILDREN_KERNEL_TICKS = 14;

    private final Duration cpu;
    private final Map<String, OfThread> threads;

    /**
     * The usage of one thread.
     *
     * @param name the first 15 characters of the thread's name
     * @param cpu the CPU time
     * @param waits the number of voluntary context switches
     * @param queued the time spent runnable but waiting for a CPU
     */
    record OfThread(String name, Duration cpu, long waits, Duration queued) {

        static final OfThread NONE = new OfThread("", Duration.ZERO, 0, Duration.ZERO);

        OfThread since(OfThread then) {
            return new OfThread(name, cpu.minus(then.cpu), waits - then.waits, queued.minus(then.queued));
        }
    }

    private Usage(Duration cpu, Map<String, OfThread> threads) {
        this.cpu = cpu;
        this.threads = threads;
    }

    /** Returns the usage since the process started. */
    public static Usage of(ProcessHandle process) {
        Map<String, OfThread> threads = new HashMap<>();
        File[] all = new File("/proc/" + process.pid() + "/task").listFiles();
        for (File thread : Objects.requireNonNullElse(all, new File[0])) {
            threads.put(thread.getName(), read(thread));
        }
        return new Usage(process.info().totalCpuDuration().orElse(Duration.ZERO), threads);
    }

    /**
     * Returns the CPU time of the process's exited children, which no longer appear in a process list. Zero on systems
     * other than Linux.
     */
    public static Duration ofEndedChildren(ProcessHandle process) {
        try {
            String[] fields = afterName(Files.readString(Path.of("/proc/" + process.pid() + "/stat")));
            return TICK.multipliedBy(
                    Long.parseLong(fields[CHILDREN_USER_TICKS]) + Long.parseLong(fields[CHILDREN_KERNEL_TICKS]));
        } catch (IOException hasEnded) {
            return Duration.ZERO;
        }
    }

    private static String[] afterName(String stat) {
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    }

    private static OfThread read(File thread) {
        try {
            String stat = Files.readString(thread.toPath().resolve("stat"));
            int nameEnds = stat.lastIndexOf(')');
            String[] fields = afterName(stat);
            long ticks = Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[KERNEL_TICKS]);
            long waits = Files.readAllLines(thread.toPath().resolve("status")).stream()
                    .filter(line -> line.startsWith("voluntary_ctxt_switches"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
            return new OfThread(
                    stat.substring(stat.indexOf('(') + 1, nameEnds), TICK.multipliedBy(ticks), waits, queued(thread));
        } catch (IOException hasEnded) {
            return OfThread.NONE;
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
    public Usage since(Usage before) {
        Map<String, OfThread> added = new HashMap<>();
        threads.forEach((id, now) -> {
            OfThread then = before.threads.getOrDefault(id, OfThread.NONE);
            if (now.waits() >= then.waits()) {
                added.put(id, now.since(then));
            }
        });
        return new Usage(cpu.minus(before.cpu), added);
    }

    /** Returns the CPU time of all threads. */
    public Duration cpu() {
        return cpu;
    }

    /** Returns the CPU time of the JIT compilers. */
    public Duration compiling() {
        return cpuOf(name -> name.contains("CompilerThre"));
    }

    /** Returns the CPU time of garbage collection, for the serial collector or G1. */
    Duration collecting() {
        return cpuOf(name -> name.equals("VM Thread") || name.startsWith("GC Thread") || name.startsWith("G1 "));
    }

    Duration cpuOf(Predicate<String> name) {
        return sum(name, OfThread::cpu);
    }

    /** Returns how long the matching threads have waited for a CPU. */
    Duration queuedOf(Predicate<String> name) {
        return sum(name, OfThread::queued);
    }

    private Duration sum(Predicate<String> name, Function<OfThread, Duration> time) {
        return threads.values().stream()
                .filter(thread -> name.test(thread.name()))
                .map(time)
                .reduce(Duration.ZERO, Duration::plus);
    }

    long waits() {
        return threads.values().stream().mapToLong(OfThread::waits).sum();
    }
}
