package dev.concordat.verification.support;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Runs work under a file lock, to serialize it across parallel builds and tests. The lock file is not deleted. */
public final class FileMutex {

    /** One monitor per file, because a JVM may have only one request for a file's lock at a time. */
    private static final Map<Path, Object> MONITORS = new ConcurrentHashMap<>();

    private FileMutex() {}

    /** Work that may throw an {@link IOException}. */
    @FunctionalInterface
    public interface Work<T> {
        T run() throws IOException;
    }

    /**
     * Acquires the lock, waiting for other threads and JVMs, and runs the work.
     *
     * @param file the lock file; it and its directory are created if missing
     */
    public static <T> T run(Path file, Work<T> work) throws IOException {
        Path lockFile = file.toAbsolutePath().normalize();
        Files.createDirectories(lockFile.getParent());
        synchronized (MONITORS.computeIfAbsent(lockFile, key -> new Object())) {
            try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock lock = channel.lock()) {
                if (!lock.isValid()) {
                    throw new IOException(lockFile + " cannot be locked");
                }
                return work.run();
            }
        }
    }
}
