package dev.concordat.coordinator.config;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** This process's exclusive lock on its data directory. Two nodes in one directory would corrupt each other's log. */
record DataDirectory(Path path, FileChannel lockFile) implements AutoCloseable {

    private static final String PROPERTY = "concordat.data-dir";
    private static final String LOCK_FILE = "node.lock";

    /**
     * Creates the directory if it is missing, and locks it until {@link #close}.
     *
     * @throws InvalidConfigurationException if it is not writable, or another process has locked it
     */
    static DataDirectory acquire(Path path) {
        try {
            DataPermissions.create(path);
            FileChannel file =
                    FileChannel.open(path.resolve(LOCK_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (lock(file) == null) {
                file.close();
                throw new InvalidConfigurationException(
                        PROPERTY,
                        path + " is in use by another process, perhaps another coordinator",
                        "Stop that process, or give each node a directory of its own");
            }
            return new DataDirectory(path, file);
        } catch (IOException e) {
            throw new InvalidConfigurationException(
                    PROPERTY,
                    path + " cannot be created or written (" + e.getClass().getSimpleName() + ")",
                    "Give this user write permission there, or use another directory");
        }
    }

    private static @Nullable FileLock lock(FileChannel file) throws IOException {
        try {
            return file.tryLock();
        } catch (OverlappingFileLockException heldByThisProcess) {
            return null;
        }
    }

    /** Releases the lock by closing the file. The file is kept, because deleting it would cause a race. */
    @Override
    public void close() throws IOException {
        lockFile.close();
    }
}
