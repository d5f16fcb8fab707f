package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.transaction.CoordinatorState;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes snapshots in the background while entries are applied. Ratis requests a snapshot on the applying thread and
 * blocks, so a request only starts the write, and a later request returns the snapshot once it is durable.
 */
final class SnapshotWriter {

    private static final Logger LOGGER = LoggerFactory.getLogger(SnapshotWriter.class);

    /** A state and the log position that produced it. */
    record Checkpoint(TermIndex at, CoordinatorState state) {}

    private final SnapshotFiles files;
    private final Supplier<Checkpoint> current;
    private final ReentrantLock writeLock = new ReentrantLock();
    private volatile @Nullable SingleFileSnapshotInfo unpublished;

    SnapshotWriter(SnapshotFiles files, Supplier<Checkpoint> current) {
        this.files = files;
        this.current = current;
    }

    /**
     * Publishes the snapshot written since the last call, or starts writing if there is none.
     *
     * @return the index of the published snapshot, or {@link RaftLog#INVALID_LOG_INDEX}
     */
    long publishOrStart() {
        @Nullable SingleFileSnapshotInfo ready = unpublished;
        if (ready == null) {
            if (!writeLock.isLocked()) {
                // Writing takes seconds of CPU time. A virtual thread would keep a carrier thread from requests.
                Thread.ofPlatform().daemon().name("snapshot-writer").start(this::writeQuietly);
            }
            return RaftLog.INVALID_LOG_INDEX;
        }
        unpublished = null;
        files.publish(ready);
        return ready.getIndex();
    }

    /** Writes a snapshot of the newest state, unless there is one; {@link #publishOrStart} will publish it. */
    void write() throws IOException {
        writeLock.lock();
        try {
            Checkpoint checkpoint = current.get();
            if (checkpoint.at().getIndex() > newestIndex()) {
                unpublished = files.write(checkpoint.at(), checkpoint.state());
            }
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Loads a newer snapshot that was installed in a new directory, and discards any unpublished one. Waits for a write
     * in progress and blocks new writes until the newer state is loaded, because Ratis rejects a snapshot that is older
     * than its current one.
     */
    void install(CheckedRunnable<IOException> loader) throws IOException {
        writeLock.lock();
        try {
            unpublished = null;
            loader.run();
        } finally {
            writeLock.unlock();
        }
    }

    private long newestIndex() {
        @Nullable SingleFileSnapshotInfo ready = unpublished;
        if (ready != null) {
            return ready.getIndex();
        }
        @Nullable SingleFileSnapshotInfo latest = files.getLatestSnapshot();
        return latest == null ? RaftLog.INVALID_LOG_INDEX : latest.getIndex();
    }

    private void writeQuietly() {
        try {
            write();
        } catch (IOException | RuntimeException | Error e) {
            // The log keeps all entries, so nothing is lost. The next entry triggers another attempt.
            LOGGER.atWarn().setCause(e).log("Could not write a snapshot");
        }
    }
}
