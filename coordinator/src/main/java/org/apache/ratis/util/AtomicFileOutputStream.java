package org.apache.ratis.util;

import java.io.File;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An output stream whose file appears atomically and durably when the stream is closed. Ratis uses it for the vote, the
 * members and the digests of snapshots. Not thread-safe.
 *
 * <p>This class shadows the Ratis class of the same name, which renames the file without syncing the directory, so a
 * node could lose its vote in a power cut (S19). That class also renames after a failed write, so on a full disk an
 * empty file would replace the vote. This class also drops a write that would undo a later vote ({@link VoteFile}).
 */
public final class AtomicFileOutputStream extends FilterOutputStream {

    public static final String TMP_EXTENSION = ".tmp";

    /** Failure listeners by directory. Ratis creates these streams itself, and continues when one fails. */
    private static final Map<Path, BiConsumer<Path, IOException>> FAILURES = new ConcurrentHashMap<>();

    /** Ratis may write the members on two threads at once, and those must not share a temporary file. */
    private static final Set<Path> TEMPORARIES_IN_USE = ConcurrentHashMap.newKeySet();

    private final FileOutputStream file;
    private final Path target;
    private final Path temporary;
    private @Nullable IOException failed;
    private boolean closed;

    public AtomicFileOutputStream(File target) throws IOException {
        this(target, claimTemporaryFile(target));
    }

    public AtomicFileOutputStream(File target, File temporary) throws IOException {
        this(open(target, temporary), target, temporary);
    }

    AtomicFileOutputStream(FileOutputStream file, File target, File temporary) {
        super(file);
        this.file = file;
        this.target = target.toPath().toAbsolutePath();
        this.temporary = temporary.toPath().toAbsolutePath();
    }

    /**
     * Fails to link if the Ratis class was loaded instead of this one, so that a node with a wrong class path stops.
     */
    public static void requireForcedDirectory() {}

    /** Sets the listener for files directly in this directory that could not be replaced. Replaces any earlier one. */
    public static void onFailure(Path directory, BiConsumer<Path, IOException> listener) {
        FAILURES.put(directory.toAbsolutePath().normalize(), listener);
    }

    /** Removes the listener set by {@link #onFailure}, unless another one has replaced it. */
    public static void endOnFailure(Path directory, BiConsumer<Path, IOException> listener) {
        FAILURES.remove(directory.toAbsolutePath().normalize(), listener);
    }

    private static File claimTemporaryFile(File target) {
        File temporary = getTemporaryFile(target);
        for (int i = 2; !TEMPORARIES_IN_USE.add(temporary.toPath().toAbsolutePath()); i++) {
            temporary = getTemporaryFile(new File(target + "." + i));
        }
        return temporary;
    }

    private static FileOutputStream open(File target, File temporary) throws IOException {
        try {
            return new FileOutputStream(temporary);
        } catch (IOException e) {
            TEMPORARIES_IN_USE.remove(temporary.toPath().toAbsolutePath());
            tell(target.toPath(), e);
            throw e;
        }
    }

    private static void tell(Path target, IOException failure) {
        Path absolute = target.toAbsolutePath().normalize();
        @Nullable BiConsumer<Path, IOException> listener = FAILURES.get(absolute.getParent());
        if (listener != null) {
            listener.accept(absolute, failure);
        }
    }

    public static File getTemporaryFile(File target) {
        return new File(target.getParentFile(), target.getName() + TMP_EXTENSION);
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            file.write(bytes, offset, length);
        } catch (IOException e) {
            failed = e;
            throw e;
        }
    }

    public boolean isClosed() {
        return closed;
    }

    /** Makes the file durable under its target name. After a failed write, leaves the old file in place. */
    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        try {
            complete();
        } catch (IOException e) {
            tell(target, e);
            throw e;
        } finally {
            TEMPORARIES_IN_USE.remove(temporary);
        }
    }

    private void complete() throws IOException {
        try (file) {
            if (failed != null) {
                throw new IOException(target + " stays as it was, since not all of it could be written", failed);
            }
            flush();
            file.getFD().sync();
        } catch (IOException e) {
            discard(e);
            throw e;
        }
        if (target.endsWith(VoteFile.NAME)) {
            VoteFile.replace(temporary, target);
        } else {
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }
        // Ratis interrupts threads that may be writing the vote, which would make a FileChannel fail.
        try (AsynchronousFileChannel directory =
                AsynchronousFileChannel.open(Objects.requireNonNull(target.getParent()), StandardOpenOption.READ)) {
            directory.force(true);
        }
    }

    /** Closes without touching the target. */
    public void abort() {
        if (closed) {
            return;
        }
        closed = true;
        IOException unused = new IOException("aborted");
        try (file) {
            discard(unused);
        } catch (IOException e) {
            unused.addSuppressed(e);
        } finally {
            TEMPORARIES_IN_USE.remove(temporary);
        }
    }

    private void discard(IOException cause) {
        try {
            Files.deleteIfExists(temporary);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
