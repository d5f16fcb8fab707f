package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.BackupCodec;
import dev.concordat.coordinator.log.BackupHeader;
import dev.concordat.coordinator.log.NewerLevelException;
import dev.concordat.coordinator.log.UnreadableLogException;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.SizeInBytes;

/**
 * Restores a backup into an empty directory, as the log of a new single-node cluster. A single rename at the end puts
 * the log in place, so the remains of an interrupted restore are recreated or rejected, but never used as a log.
 */
public final class BackupRestorer {

    static final String MARKER = "restored.from";
    static final String STAGING_DIR = "raft.restoring";
    private static final TermIndex FIRST = TermIndex.valueOf(1, 0);

    private final RaftOptions options;
    private final Path marker;
    private final Path stagingDir;

    public BackupRestorer(RaftOptions options) {
        this.options = options;
        this.marker = options.dataDir().resolve(MARKER);
        this.stagingDir = options.dataDir().resolve(STAGING_DIR);
    }

    /**
     * Rejects a directory with an interrupted restore. Started without the restore, the node would create an empty
     * cluster.
     *
     * @throws LogStartException with the remedy
     */
    public void requireFinished() {
        if (wasInterrupted()) {
            throw new LogStartException("a restore into " + options.dataDir() + " was interrupted. Start again with the"
                    + " same concordat.restore.from, or empty the directory.");
        }
    }

    /** Whether this directory was already restored from this file, in which case there is nothing to do. */
    public boolean isRestoredFrom(Path backup) throws IOException {
        return Files.exists(options.raftDir())
                && Files.exists(marker)
                && Files.readString(marker).strip().equals(fingerprint(backup));
    }

    /**
     * Restores the backup.
     *
     * @param cluster the cluster id, which must equal that of the backup
     * @param generation the generation of the new cluster, which must be higher than that of the backup
     * @param lostUntil the latest creation time of any id that the lost cluster may have decided
     * @throws LogStartException if the directory is not empty, or the file is not a usable backup
     */
    public BackupHeader run(Path backup, String cluster, int generation, LogTime lostUntil) {
        try {
            requireEmpty();
            BackupCodec.Backup content = read(backup);
            requireCompatible(content, cluster, generation, lostUntil);
            DurableFiles.writeString(marker, fingerprint(backup));
            FileUtils.deleteFully(stagingDir);
            write(content.state().restoredFromBackup(lostUntil));
            new NodeIdentity(options).check();
            Files.move(stagingDir, options.raftDir(), StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.force(options.dataDir());
            return content.header();
        } catch (IOException e) {
            throw new LogStartException(
                    "the backup " + backup + " cannot be restored into " + options.dataDir() + ": " + e
                            + ". Remove the cause, and start again in the same way.",
                    e);
        }
    }

    private void requireEmpty() throws IOException {
        try (Stream<Path> files = Files.list(options.dataDir())) {
            boolean empty = files.map(path -> path.getFileName().toString())
                    .allMatch(name -> name.equals("node.lock") || NodeIdentity.belongsToVolume(name));
            if (!empty && !wasInterrupted()) {
                throw new LogStartException(options.dataDir()
                        + " is not empty, and concordat.restore.from creates a new cluster. Remove that property to"
                        + " start with the existing data, or use an empty directory.");
            }
        }
    }

    private boolean wasInterrupted() {
        boolean begun = Files.exists(marker)
                || AtomicFileOutputStream.getTemporaryFile(marker.toFile()).exists();
        try {
            return begun && !new NodeIdentity(options).hasParticipated();
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static BackupCodec.Backup read(Path backup) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(backup))) {
            return BackupCodec.read(in);
        } catch (NewerLevelException e) {
            throw e;
        } catch (UnreadableLogException e) {
            throw new LogStartException(
                    "the backup " + backup + " cannot be read: " + e.getMessage()
                            + ". Nothing was changed; use another backup, or download this one again.",
                    e);
        }
    }

    private static void requireCompatible(
            BackupCodec.Backup backup, String cluster, int generation, LogTime lostUntil) {
        BackupHeader header = backup.header();
        if (!header.cluster().equals(cluster)) {
            throw new LogStartException("the backup is of cluster '" + header.cluster()
                    + "', and concordat.cluster-id is '"
                    + cluster + "'. Participants accept decisions only from the cluster for which they prepared: set"
                    + " concordat.cluster-id to '" + header.cluster() + "'.");
        }
        if (generation <= header.generation()) {
            throw new LogStartException("the backup is of generation " + header.generation() + " of cluster '"
                    + header.cluster() + "', and a restore begins a new one. Set concordat.raft.generation to "
                    + (header.generation() + 1)
                    + " or more, here and on every node that will be added, so that no node of the lost cluster"
                    + " can join the new one.");
        }
        if (lostUntil.isBefore(backup.state().now())) {
            throw new LogStartException("concordat.restore.lost-until is " + lostUntil.instant()
                    + ", but the backup holds entries up to "
                    + backup.state().now().instant()
                    + ". Set it to the last time at which a node of the lost cluster may have been running,"
                    + " plus 5 minutes.");
        }
    }

    /** Writes the state in the Ratis layout: storage with a term, and a snapshot as if taken after one entry. */
    private void write(CoordinatorState state) throws IOException {
        Path group = stagingDir.resolve(options.groupUuid().toString());
        Files.createDirectories(stagingDir);
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(group.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setLogCorruptionPolicy(RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build()) {
            storage.initialize();
            storage.getMetadataFile()
                    .persist(RaftStorageMetadata.valueOf(
                            FIRST.getTerm(), RaftStorageMetadata.getDefault().getVotedFor()));
            SnapshotFiles files = new SnapshotFiles();
            files.init(storage);
            var unused = files.write(FIRST, state);
        }
        force(stagingDir);
    }

    private static void force(Path directory) throws IOException {
        try (Stream<Path> directories = Files.walk(directory).filter(Files::isDirectory)) {
            for (Path path : directories.toList()) {
                DurableFiles.force(path);
            }
        }
    }

    /** Identifies a backup by its last bytes, which are the digest of its content. */
    private static String fingerprint(Path backup) throws IOException {
        byte[] bytes = Files.readAllBytes(backup);
        byte[] digest = Arrays.copyOfRange(bytes, Math.max(0, bytes.length - 32), bytes.length);
        return HexFormat.of().formatHex(digest);
    }
}
