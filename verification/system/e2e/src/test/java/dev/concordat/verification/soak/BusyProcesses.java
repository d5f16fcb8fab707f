package dev.concordat.verification.soak;

import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/** Processes that only use CPU time. They end with this JVM at the latest. Not thread-safe. */
final class BusyProcesses implements AutoCloseable {

    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final int MAX_PER_CORE = 80;

    private final ProcessReaper reaper = ProcessReaper.start();
    private final Deque<Process> processes = new ArrayDeque<>();

    /** Starts this many processes for each core, or ends them if the number is negative. */
    void changePerCore(int change) throws IOException {
        int target = Math.clamp(processes.size() + (long) change * CORES, 0, MAX_PER_CORE * CORES);
        while (processes.size() > target) {
            processes.pop().destroyForcibly();
        }
        while (processes.size() < target) {
            Process process = new ProcessBuilder("sh", "-c", "while :; do :; done").start();
            reaper.register(process);
            processes.push(process);
        }
    }

    int count() {
        return processes.size();
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
        reaper.close();
    }
}
