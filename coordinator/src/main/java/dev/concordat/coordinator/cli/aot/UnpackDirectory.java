package dev.concordat.coordinator.cli.aot;

import dev.concordat.coordinator.cli.client.ClientFailure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/**
 * The directory that the jar is unpacked into. It has a marker file until it is {@linkplain #finish finished}, so that
 * the next command deletes the leftovers of a killed one and never anything else.
 */
final class UnpackDirectory implements AutoCloseable {

    private static final String MARKER_FILE = "unfinished";

    private final Path directory;

    /** Locked while a process works in the directory. The lock is released if that process is killed. */
    private final FileChannel marker;

    private UnpackDirectory(Path directory, FileChannel marker) {
        this.directory = directory;
        this.marker = marker;
    }

    /**
     * Claims a directory that is empty, missing, or left unfinished.
     *
     * @throws ClientFailure if it has other content, or another process is filling it
     */
    static UnpackDirectory claim(Path directory) throws IOException {
        if (Files.exists(directory) && !isClaimable(directory)) {
            throw notEmpty(directory);
        }
        Files.createDirectories(directory);
        FileChannel marker =
                FileChannel.open(directory.resolve(MARKER_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        UnpackDirectory claimed = new UnpackDirectory(directory, marker);
        try {
            claimed.clear();
            return claimed;
        } catch (IOException | RuntimeException e) {
            marker.close();
            throw e;
        }
    }

    private static boolean isClaimable(Path directory) throws IOException {
        return Files.isDirectory(directory)
                && (Files.exists(directory.resolve(MARKER_FILE))
                        || entries(directory).isEmpty());
    }

    private static ClientFailure notEmpty(Path directory) {
        return new ClientFailure(
                directory + " is not empty",
                "Use a new directory, so that running nodes keep their jar until their next start");
    }

    private void clear() throws IOException {
        if (marker.tryLock() == null) {
            throw new ClientFailure(
                    directory + " is being filled by another process", "Wait for that process to finish");
        }
        if (!Files.exists(directory.resolve(MARKER_FILE))) {
            throw notEmpty(directory); // It was finished between the check and the lock.
        }
        TrainingRun.killOrphans(directory);
        for (Path leftover : entries(directory)) {
            if (!leftover.endsWith(MARKER_FILE)) {
                FileSystemUtils.deleteRecursively(leftover);
            }
        }
    }

    /** Lists the entries, except for the {@code lost+found} of a fresh ext4 volume. */
    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !file.endsWith("lost+found")).toList();
        }
    }

    /** Removes the marker, so that the directory is never claimed again. */
    void finish() throws IOException {
        Files.delete(directory.resolve(MARKER_FILE));
    }

    @Override
    public void close() throws IOException {
        marker.close();
    }
}
