package dev.concordat.coordinator.log.raft;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.lang.management.ThreadInfo;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * The stacks and locks of the threads that may keep the log from making progress. It is the cause of a halt, so that it
 * reaches the halt's file even if logging is what hangs.
 */
final class StuckThreads extends Exception {

    private static final List<String> LOG_PACKAGES =
            List.of("org.apache.ratis.server.", "org.apache.ratis.grpc.", "dev.concordat.coordinator.log.");
    private static final int MAX_THREADS = 40;
    private static final int MAX_WAITERS = 5;
    private static final int MAX_FRAMES = 32;

    /** The wait is counted in checks and not in time, so that a pause of the process does not use it up. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private static final int CHECKS = 30;

    private StuckThreads(List<String> sections) {
        super(String.join("\n", sections), null, false, false);
    }

    /** Returns what it has collected after three seconds, or later on a starved machine. */
    static StuckThreads collect() throws InterruptedException {
        // Virtual threads come last, because the JDK lists them only in a file, and the disk may hang.
        return collect(List.of(StuckThreads::platformThreads, StuckThreads::scheduler, StuckThreads::virtualThreads));
    }

    static StuckThreads collect(List<Callable<String>> sources) throws InterruptedException {
        List<String> sections = new CopyOnWriteArrayList<>(List.of("Threads that use the log or hold its locks:"));
        Thread collector = Thread.ofPlatform()
                .daemon()
                .name("stuck-threads")
                .start(() -> sources.forEach(source -> sections.add(read(source))));
        StarvationWait wait = new StarvationWait();
        for (int checks = 0; collector.isAlive() && checks < CHECKS; checks++) {
            wait.awaitCpu(CHECK_INTERVAL);
        }
        if (collector.isAlive()) {
            sections.add("The other threads were not listed in time");
        }
        return new StuckThreads(sections);
    }

    private static String read(Callable<String> source) {
        try {
            return source.call();
        } catch (Exception | Error e) {
            return "Some threads could not be listed: " + e;
        }
    }

    private static String platformThreads() {
        // Listing the locks of java.util.concurrent would scan the heap. A waiting thread names their owner anyway.
        Map<Long, ThreadInfo> all = Arrays.stream(
                        ManagementFactory.getThreadMXBean().dumpAllThreads(true, false))
                .collect(Collectors.toMap(ThreadInfo::getThreadId, Function.identity()));
        Set<ThreadInfo> suspects = new LinkedHashSet<>();
        Map<String, Integer> waiters = new HashMap<>();
        all.values().stream()
                .filter(thread -> usesLog(Arrays.toString(thread.getStackTrace())))
                .sorted(Comparator.comparing((ThreadInfo thread) -> thread.getLockedMonitors().length == 0)
                        .thenComparing(thread -> thread.getLockOwnerName() == null))
                // Hundreds of threads may wait for one lock.
                .filter(thread -> thread.getLockOwnerName() == null
                        || waiters.merge(thread.getLockName(), 1, Integer::sum) <= MAX_WAITERS)
                .forEach(thread -> addWithLockOwners(thread, all, suspects));
        return suspects.stream().limit(MAX_THREADS).map(StuckThreads::describe).collect(Collectors.joining("\n"));
    }

    private static void addWithLockOwners(ThreadInfo thread, Map<Long, ThreadInfo> all, Set<ThreadInfo> suspects) {
        ThreadInfo owner = all.get(thread.getLockOwnerId());
        if (suspects.add(thread) && owner != null) {
            addWithLockOwners(owner, all, suspects);
        }
    }

    private static String describe(ThreadInfo thread) {
        List<String> lines = new ArrayList<>();
        lines.add("#" + thread.getThreadId() + " \"" + thread.getThreadName() + "\" " + thread.getThreadState());
        if (thread.getLockName() != null) {
            String owner = thread.getLockOwnerName() == null
                    ? ""
                    : ", held by #" + thread.getLockOwnerId() + " \"" + thread.getLockOwnerName() + "\"";
            lines.add("    - waiting for <" + thread.getLockName() + ">" + owner);
        }
        for (MonitorInfo monitor : thread.getLockedMonitors()) {
            lines.add("    - locked <" + monitor + ">");
        }
        Arrays.stream(thread.getStackTrace()).limit(MAX_FRAMES).forEach(frame -> lines.add("    at " + frame));
        return String.join("\n", lines);
    }

    private static String scheduler() {
        VirtualThreadSchedulerMXBean scheduler =
                ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        return "Virtual threads: " + scheduler.getMountedVirtualThreadCount() + " running, "
                + scheduler.getQueuedVirtualThreadCount() + " waiting for a carrier thread";
    }

    private static String virtualThreads() throws IOException {
        Path directory = Files.createTempDirectory("concordat-threads-");
        Path file = directory.resolve("threads.txt").toAbsolutePath();
        try {
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .dumpThreads(file.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
            try (Scanner threads = new Scanner(file, StandardCharsets.UTF_8).useDelimiter("\n\n")) {
                return threads.tokens()
                        .filter(StuckThreads::isSuspectVirtualThread)
                        .limit(MAX_THREADS)
                        .map(thread -> thread.lines().limit(MAX_FRAMES).collect(Collectors.joining("\n")))
                        .collect(Collectors.joining("\n"));
            }
        } finally {
            Files.deleteIfExists(file);
            Files.delete(directory);
        }
    }

    /** Leaves out the thousands that wait for a request or a response. */
    private static boolean isSuspectVirtualThread(String thread) {
        return thread.contains("\" virtual ")
                && (thread.contains("- locked <")
                        || (thread.contains("\" virtual RUNNABLE") && thread.contains("    at "))
                        || (usesLog(thread) && !thread.contains("CompletableFuture$Signaller")));
    }

    private static boolean usesLog(String stack) {
        return LOG_PACKAGES.stream().anyMatch(stack::contains);
    }
}
