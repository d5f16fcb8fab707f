package dev.concordat.verification.chaos.process;

import java.util.List;
import java.util.function.Consumer;

/** Restarts nodes that have exited, like an init system. It runs one thread per node until it is stopped. */
public final class Supervisor {

    private static final long POLL_MILLIS = 300;
    private static final long RESTART_DELAY_MILLIS = 1_500;

    private final List<Thread> threads;
    private final Consumer<String> progressLog;

    /**
     * Starts supervising the nodes.
     *
     * @param progressLog receives a line for each start and each failed start
     */
    public Supervisor(List<Node> nodes, Consumer<String> progressLog) {
        this.progressLog = progressLog;
        this.threads = nodes.stream()
                .map(node ->
                        Thread.ofVirtual().name("supervisor " + node.name()).start(() -> supervise(node)))
                .toList();
    }

    private void supervise(Node node) {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                Thread.sleep(startIfDown(node) ? RESTART_DELAY_MILLIS : POLL_MILLIS);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean startIfDown(Node node) {
        try {
            boolean started = node.startIfDown();
            if (started) {
                progressLog.accept("started " + node.name());
            }
            return started;
        } catch (RuntimeException e) {
            progressLog.accept("could not start " + node.name() + ": " + e.getMessage());
            return true;
        }
    }

    /** Stops supervising. Running nodes keep running. */
    public void stop() {
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            try {
                thread.join(30_000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
