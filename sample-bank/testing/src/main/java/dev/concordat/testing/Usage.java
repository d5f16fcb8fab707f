package dev.concordat.testing;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * What a process has used since it began, as the system counts it.
 *
 * @param waits how often each of its threads has given up its processor; known on Linux only
 */
record Usage(Duration cpu, Map<String, Long> waits) {

    static Usage of(ProcessHandle process) {
        Map<String, Long> waits = new HashMap<>();
        File[] threads = new File("/proc/" + process.pid() + "/task").listFiles();
        for (File thread : Objects.requireNonNullElse(threads, new File[0])) {
            waits.put(thread.getName(), waitsOf(thread));
        }
        return new Usage(process.info().totalCpuDuration().orElseThrow(), waits);
    }

    private static long waitsOf(File thread) {
        try {
            return Files.readAllLines(thread.toPath().resolve("status")).stream()
                    .filter(line -> line.startsWith("voluntary_ctxt_switches"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        } catch (IOException hasEnded) {
            return 0;
        }
    }

    /** Without those of threads that have ended meanwhile. */
    long waitsSince(Usage before) {
        return waits.entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.waits.getOrDefault(thread.getKey(), 0L)))
                .sum();
    }
}
