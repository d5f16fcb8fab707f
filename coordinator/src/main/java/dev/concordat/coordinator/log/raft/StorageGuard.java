package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.Halt;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.AtomicFileOutputStream;

/**
 * Closes two durability gaps in Ratis. Ratis flushes entries, but does not sync the directory of a new segment. It also
 * continues when the term or the vote cannot be written, and a candidate then waits forever.
 */
final class StorageGuard {

    private static final String META = "raft-meta";

    private final Path directory;
    private final BiConsumer<Path, IOException> failureHandler;
    private final SegmentNames segments;
    private Set<String> forced = Set.of();

    private StorageGuard(Path directory, Halt halt) {
        this.directory = directory;
        this.segments = new SegmentNames(directory);
        this.failureHandler = (file, failure) -> {
            if (String.valueOf(file.getFileName()).startsWith(META)) {
                halt.halt(file + " cannot be written", failure);
            }
        };
    }

    /** Syncs the directories down to the log's, and halts the node if the term, vote or members cannot be written. */
    static StorageGuard watch(RaftStorage storage, Halt halt) throws IOException {
        Path directory = storage.getStorageDir()
                .getCurrentDir()
                .toPath()
                .toAbsolutePath()
                .normalize();
        Path group = Objects.requireNonNull(directory.getParent());
        DurableFiles.force(directory);
        DurableFiles.force(group);
        DurableFiles.force(Objects.requireNonNull(group.getParent()));
        StorageGuard guard = new StorageGuard(directory, halt);
        AtomicFileOutputStream.onFailure(directory, guard.failureHandler);
        return guard;
    }

    void close() {
        AtomicFileOutputStream.endOnFailure(directory, failureHandler);
    }

    /**
     * Syncs the directory if segments were created, closed or removed since the last call. Call only on the log's
     * thread.
     */
    void forceNewSegments() throws IOException {
        Set<String> current = segments.current();
        if (!current.equals(forced)) {
            DurableFiles.force(directory);
            forced = current;
        }
    }
}
