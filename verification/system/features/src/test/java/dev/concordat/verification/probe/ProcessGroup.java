package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.JavaProcess;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A set of processes, each of which is restarted immediately after it is killed. Thread-safe. */
final class ProcessGroup implements AutoCloseable {

    /** The startup limit, which is long because all the other processes share the machine. */
    static final Duration START = Duration.ofMinutes(10);

    private final List<JavaProcess> processes = new CopyOnWriteArrayList<>();
    private final Set<JavaProcess> ready = ConcurrentHashMap.newKeySet();
    private final Set<String> dead = ConcurrentHashMap.newKeySet();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final ExecutorService starts = Executors.newVirtualThreadPerTaskExecutor();

    /** Starts the processes in parallel, without waiting. */
    void start(Collection<JavaProcess> more) {
        processes.addAll(more);
        more.forEach(this::start);
    }

    private void start(JavaProcess process) {
        process.start();
        starts.execute(() -> {
            try {
                awaitReady(process);
                ready.add(process);
            } catch (RuntimeException e) {
                failures.add(e);
            }
        });
    }

    /** Waits for readiness with a longer limit than usual, because the machine is busy with the other processes. */
    static void awaitReady(JavaProcess process) {
        await().atMost(START).pollInterval(Duration.ofMillis(200)).until(() -> process.isReady() || !process.isAlive());
        if (!process.isAlive()) {
            throw new IllegalStateException(process.name() + " ended by itself; see " + process.log());
        }
    }

    /** Kills the process with SIGKILL and restarts it. Returns false if it was already down or restarting. */
    synchronized boolean kill(JavaProcess process) {
        if (!ready.remove(process)) {
            return false;
        }
        dead.add(name(process));
        process.kill();
        start(process);
        return true;
    }

    /** Returns the name of the process's current incarnation. */
    static String name(JavaProcess process) {
        return ProbeService.name(process.name(), process.pid());
    }

    /** Returns the names of all killed incarnations. */
    Set<String> dead() {
        return dead;
    }

    boolean isReady(JavaProcess process) {
        return ready.contains(process);
    }

    private boolean isAllReady() {
        return ready.size() == processes.size();
    }

    /** Waits until all processes are ready, and fails if one does not restart. */
    void awaitAllReady() {
        await().atMost(START).pollInterval(Duration.ofMillis(20)).until(() -> isAllReady() || !failures.isEmpty());
        assertThat(failures).isEmpty();
    }

    @Override
    public void close() {
        starts.shutdownNow();
        processes.forEach(JavaProcess::terminate);
        processes.stream().filter(JavaProcess::isAlive).forEach(JavaProcess::stop);
    }
}
