package dev.concordat.verification.support;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Work that builds and tests beside each other must not do at once: held by a file, which stays. */
public final class OneAtATime {

    /** What makes threads wait for each other: a JVM may ask only once at a time for the lock of a file. */
    private static final Map<Path, Object> HELD = new ConcurrentHashMap<>();

    private OneAtATime() {}

    /** What may fail as files do. */
    @FunctionalInterface
    public interface Work<T> {
        T run() throws IOException;
    }

    /**
     * Waits until nobody else is at it, in this JVM or another one, and does the work.
     *
     * @param file made if it is not there, with its directory
     */
    public static <T> T run(Path file, Work<T> work) throws IOException {
        Path one = file.toAbsolutePath().normalize();
        Files.createDirectories(one.getParent());
        synchronized (HELD.computeIfAbsent(one, other -> new Object())) {
            try (FileChannel channel = FileChannel.open(one, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock held = channel.lock()) {
                if (!held.isValid()) {
                    throw new IOException(one + " cannot be locked");
                }
                return work.run();
            }
        }
    }
}
