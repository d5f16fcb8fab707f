package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.SnapshotCodec;
import dev.concordat.coordinator.log.UnreadableLogException;
import dev.concordat.coordinator.transaction.CoordinatorState;
import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/**
 * Stores snapshots as files that Ratis can find and send to other nodes: {@code snapshot.<term>_<index>} and its MD5
 * file. A snapshot becomes visible to Ratis only through {@link #publish}.
 */
final class SnapshotFiles extends SimpleStateMachineStorage {

    private boolean cleanupNeeded = true;

    /** Whether the last lookup found no snapshot. */
    private volatile boolean noSnapshot;

    /** Deletes the snapshots that a crash left half written, which Ratis would keep forever. */
    @Override
    public void init(RaftStorage storage) throws IOException {
        super.init(storage);
        // A copy of the data directory may lack its empty directories.
        Path directory = Files.createDirectories(
                storage.getStorageDir().getStateMachineDir().toPath());
        try (var partial = Files.newDirectoryStream(directory, "snapshot.*" + AtomicFileOutputStream.TMP_EXTENSION)) {
            for (Path file : partial) {
                Files.delete(file);
            }
        }
    }

    /** Writes a snapshot durably; may take long and needs no lock. */
    SingleFileSnapshotInfo write(TermIndex at, CoordinatorState state) throws IOException {
        File file = getSnapshotFile(at.getTerm(), at.getIndex());
        DurableFiles.write(file.toPath(), out -> SnapshotCodec.write(state, out));
        MD5Hash digest = MD5FileUtil.computeAndSaveMd5ForFile(file);
        return new SingleFileSnapshotInfo(new FileInfo(file.toPath(), digest), at);
    }

    /** Syncs the snapshots and their directory, which Ratis moves into place without syncing. */
    void forceInstalled() throws IOException {
        // The inherited getter for the directory returns null.
        Path directory = Objects.requireNonNull(getSnapshotFile(0, 0).toPath().getParent());
        // Only the snapshots: the receiver may be deleting the staged members at the same time.
        try (var installed = Files.newDirectoryStream(directory, "snapshot.*")) {
            for (Path file : installed) {
                DurableFiles.force(file);
            }
        }
        DurableFiles.force(directory);
        DurableFiles.force(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
    }

    /**
     * Ratis calls this before every message to every node, and would list the directory each time while there is no
     * snapshot.
     */
    @Override
    public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
        return noSnapshot ? null : super.getLatestSnapshot();
    }

    synchronized void publish(SingleFileSnapshotInfo snapshot) {
        updateLatestSnapshot(snapshot);
        noSnapshot = false;
        cleanupNeeded = true;
    }

    /** Ratis calls this after every snapshot attempt. Scans the directory only if it has a new snapshot. */
    @Override
    public synchronized void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        if (cleanupNeeded) {
            super.cleanupOldSnapshots(policy);
            cleanupNeeded = false;
        }
    }

    /**
     * Reads the newest snapshot, verified, or returns null if there is none. Never falls back to an older one: the
     * entries in between may have been purged.
     *
     * @throws UnreadableLogException if it is damaged or written by a newer version
     */
    @Nullable
    CoordinatorState load() throws IOException {
        @Nullable SingleFileSnapshotInfo latest = loadLatestSnapshot();
        noSnapshot = latest == null;
        if (latest == null) {
            return null;
        }
        Path file = latest.getFile().getPath();
        @Nullable MD5Hash digest = latest.getFile().getFileDigest();
        if (digest == null) {
            // The process ended between writing the two files. The snapshot's own checksum is verified below.
            MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
        } else if (!digest.equals(MD5FileUtil.computeMd5ForFile(file.toFile()))) {
            throw new UnreadableLogException("the snapshot " + file + " does not match its MD5");
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            return SnapshotCodec.read(in);
        }
    }
}
