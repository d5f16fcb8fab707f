package dev.concordat.coordinator.log.raft;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.CodeInjectionForTesting;

/**
 * Pauses the thread that writes one node's log, like a disk that hangs. Ratis has one test hook for that per process,
 * so only {@link SequentialClusterTests} may use this class.
 */
final class PausedLogWriter {

    private static final String WRITER_START = "SegmentedRaftLogWorker.runWorker";

    private final CompletableFuture<Void> resumed = new CompletableFuture<>();

    /** Restarts the node with a paused writer. */
    void restart(InProcessCluster cluster, String node) throws Exception {
        String member = node + "@" + RaftSettings.group(cluster.options(node)).getGroupId();
        CompletableFuture<Void> paused = new CompletableFuture<>();
        cluster.crash(node);
        CodeInjectionForTesting.put(WRITER_START, (local, remote, arguments) -> {
            if (Thread.currentThread().getName().startsWith(member)) {
                paused.complete(null);
                resumed.join();
            }
            return true;
        });
        try {
            cluster.start(node);
            paused.get(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            CodeInjectionForTesting.remove(WRITER_START);
        }
    }

    void resume() {
        resumed.complete(null);
    }
}
