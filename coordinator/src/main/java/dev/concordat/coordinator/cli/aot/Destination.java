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
 * The directory that is being filled. Until it is {@linkplain #finish finished} it has a mark, so that what a killed command has
 * left is taken away by the next one, and nothing else ever is.
 */
final class Destination implements AutoCloseable {

    private static final String MARK = "unfinished";

    private final Path directory;

    /** Locked for as long as somebody works here; the lock of a process that is killed goes with it. */
    private final FileChannel mark;

    private Destination(Path directory, FileChannel mark) {
        this.directory = directory;
        this.mark = mark;
    }

    /**
     * Takes a directory that is empty, not there, or left unfinished.
     *
     * @throws ClientFailure if there is anything else in it, or if it is being filled at this moment
     */
    static Destination take(Path directory) throws IOException {
        if (Files.exists(directory) && !isFree(directory)) {
            throw notEmpty(directory);
        }
        Files.createDirectories(directory);
        FileChannel mark =
                FileChannel.open(directory.resolve(MARK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        Destination taken = new Destination(directory, mark);
        try {
            taken.clear();
            return taken;
        } catch (IOException | RuntimeException e) {
            mark.close();
            throw e;
        }
    }

    private static boolean isFree(Path directory) throws IOException {
        return Files.isDirectory(directory)
                && (Files.exists(directory.resolve(MARK)) || entries(directory).isEmpty());
    }

    private static ClientFailure notEmpty(Path directory) {
        return new ClientFailure(
                directory + " is not empty",
                "Use a new directory, so that running nodes keep their jar until their next start");
    }

    private void clear() throws IOException {
        if (mark.tryLock() == null) {
            throw new ClientFailure(
                    directory + " is being filled by another process", "Wait for that process to finish");
        }
        if (!Files.exists(directory.resolve(MARK))) {
            throw notEmpty(directory); // It was finished between the look and the lock.
        }
        TrainingRun.endThoseOf(directory);
        for (Path left : entries(directory)) {
            if (!left.endsWith(MARK)) {
                FileSystemUtils.deleteRecursively(left);
            }
        }
    }

    /** Without the directory that a fresh ext4 volume has. */
    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !file.endsWith("lost+found")).toList();
        }
    }

    /** From now on it is never taken again. */
    void finish() throws IOException {
        Files.delete(directory.resolve(MARK));
    }

    @Override
    public void close() throws IOException {
        mark.close();
    }
}
