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

/** What a JVM has used, as the system counts it. Of single threads only Linux tells: elsewhere they seem to have used nothing. */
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
     * @param name its first 15 characters
     * @param waits how often it has given up its processor
     * @param queued how long it could have run, had a processor been free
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

    /** Since the process began. */
    public static Usage of(ProcessHandle process) {
        Map<String, OfThread> threads = new HashMap<>();
        File[] all = new File("/proc/" + process.pid() + "/task").listFiles();
        for (File thread : Objects.requireNonNullElse(all, new File[0])) {
            threads.put(thread.getName(), read(thread));
        }
        return new Usage(process.info().totalCpuDuration().orElse(Duration.ZERO), threads);
    }

    /** Processor time of its children that have ended, which no list of processes has any more. Only Linux tells; zero elsewhere. */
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

    /** What has come to an earlier one of the same process. Threads that have ended meanwhile are in {@link #cpu} only. */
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

    /** Processor time of all threads. */
    public Duration cpu() {
        return cpu;
    }

    /** The part of it in which code was compiled. */
    public Duration compiling() {
        return cpuOf(name -> name.contains("CompilerThre"));
    }

    /** The part in which garbage was collected, by the serial collector or by G1. */
    Duration collecting() {
        return cpuOf(name -> name.equals("VM Thread") || name.startsWith("GC Thread") || name.startsWith("G1 "));
    }

    Duration cpuOf(Predicate<String> name) {
        return sum(name, OfThread::cpu);
    }

    /** How long they have waited for a processor. */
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
