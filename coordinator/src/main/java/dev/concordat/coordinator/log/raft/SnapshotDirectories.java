package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the installation of a snapshot safe against a crash at any step. Ratis receives a snapshot in
 * {@code tmp/snapshot-<request>}, renames {@code sm} to {@code sm.tmp<time>}, renames the received directory to
 * {@code sm}, deletes the old one, and finally writes the members. It syncs none of this and resumes none of it.
 */
final class SnapshotDirectories {

    private static final Logger LOGGER = LoggerFactory.getLogger(SnapshotDirectories.class);

    /** The members that came with a snapshot. They move with its directory, and exist until Ratis has written them. */
    private static final String MEMBERS = "members";

    private final Path root;
    private final Path installed;
    private final Path received;

    /**
     * Creates an instance without touching the disk.
     *
     * @param root the directory of the Raft group
     */
    SnapshotDirectories(Path root) {
        this.root = root;
        this.installed = root.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
        this.received = root.resolve(RaftStorageDirectory.TMP_DIR_NAME);
    }

    static SnapshotDirectories of(RaftStorage storage) {
        return new SnapshotDirectories(storage.getStorageDir().getRoot().toPath());
    }

    /**
     * Completes or undoes an interrupted installation. Must run before Ratis opens the directory. Every step leaves the
     * newest snapshot in place, so a crash during the repair only repeats it.
     */
    void recover() throws IOException {
        for (Path directory : list(root)) {
            if (name(directory).startsWith(name(installed) + ".tmp")) {
                restoreOrDelete(directory);
            }
        }
        adoptStagedMembers();
        discardStagedMembers();
        discardReceived();
    }

    private void restoreOrDelete(Path displaced) throws IOException {
        if (newestIndex(displaced) > newestIndex(installed)) {
            LOGGER.atInfo()
                    .addKeyValue("directory", displaced)
                    .log("Restoring the snapshot that an interrupted installation had moved aside");
            FileUtils.deleteFully(installed);
            Files.move(displaced, installed, StandardCopyOption.ATOMIC_MOVE);
        }
        DurableFiles.force(root);
        FileUtils.deleteFully(displaced);
    }

    private void adoptStagedMembers() throws IOException {
        Path staged = installed.resolve(MEMBERS);
        Path current = root.resolve(RaftStorageDirectory.CURRENT_DIR_NAME).resolve("raft-meta.conf");
        if (Files.exists(staged) && (!Files.exists(current) || entryIndex(current) <= entryIndex(staged))) {
            DurableFiles.write(current, out -> Files.copy(staged, out));
        }
    }

    private static long entryIndex(Path members) throws IOException {
        return LogEntryProto.parseFrom(Files.readAllBytes(members)).getIndex();
    }

    /** Deletes what was received and not installed. The leader sends a snapshot from its start every time. */
    void discardReceived() throws IOException {
        FileUtils.deleteFully(received);
    }

    /** Stores the members with the snapshot that this request sends. */
    void stageMembers(String request, LogEntryProto members) throws IOException {
        Path directory = FileUtils.resolveFullPath(received.toFile(), "snapshot-" + request)
                .toPath();
        DurableFiles.write(Files.createDirectories(directory).resolve(MEMBERS), members::writeTo);
    }

    /** Deletes the installed snapshot's members once they are stored with the log. */
    void discardStagedMembers() throws IOException {
        if (Files.deleteIfExists(installed.resolve(MEMBERS))) {
            DurableFiles.force(installed);
        }
    }

    /** Syncs the chunks that have been received. */
    void forceReceived() throws IOException {
        for (Path directory : list(received)) {
            for (Path file : list(directory)) {
                DurableFiles.force(file);
            }
            DurableFiles.force(directory);
        }
    }

    private static long newestIndex(Path directory) throws IOException {
        return list(directory).stream()
                .map(file -> SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(name(file)))
                .filter(Matcher::matches)
                .mapToLong(snapshot -> Long.parseLong(snapshot.group(2)))
                .max()
                .orElse(RaftLog.INVALID_LOG_INDEX);
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
