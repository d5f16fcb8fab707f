package dev.concordat.participant.internal.adapter.servlet;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores a response body until it can be sent: in memory, and a large one in a temporary file. Thread-safe. */
final class ResponseBody extends OutputStream {

    static final int MEMORY_LIMIT = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ResponseBody.class);
    private static final int COPY_SIZE = 1 << 16;

    private final BooleanSupplier timedOut;

    /** The bytes that follow those in the file. */
    private final ByteArrayOutputStream tail = new ByteArrayOutputStream();

    private @Nullable RandomAccessFile file;
    private @Nullable File path;
    private long fileSize;
    private boolean fileUnusable;
    private boolean closed;

    /** Whether the body counts as empty, although {@link #undoReset} can still restore its content. */
    private boolean reset;

    /** {@code timedOut} is whether the transaction's time is over. */
    ResponseBody(BooleanSupplier timedOut) {
        this.timedOut = timedOut;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        if (closed) {
            return;
        }
        if (reset) {
            clear();
        }
        if (isEndless()) {
            throw new IOException("the global transaction has timed out while its response was still growing."
                    + " Request endless streams outside the transaction");
        }
        if (fileUnusable || length <= MEMORY_LIMIT - tail.size() || !tryAppendToFile(bytes, offset, length)) {
            tail.write(bytes, offset, length);
        }
    }

    /** Keeps an endless stream from filling the disk. */
    private boolean isEndless() {
        return fileSize > 0
                && timedOut.getAsBoolean()
                && fileSize > Runtime.getRuntime().maxMemory();
    }

    private boolean tryAppendToFile(byte[] bytes, int offset, int length) {
        try {
            RandomAccessFile target = file == null ? createFile() : file;
            target.write(tail.toByteArray());
            target.write(bytes, offset, length);
            fileSize += tail.size() + (long) length;
            tail.reset();
        } catch (IOException e) {
            LOG.warn(
                    "Could not store a large response in java.io.tmpdir, so it stays in memory, problem={}",
                    e.toString());
            fileUnusable = true;
        }
        return !fileUnusable;
    }

    /** Deletes the open file where the system allows that, so that not even a crash leaves it behind. */
    private RandomAccessFile createFile() throws IOException {
        File created = Files.createTempFile("concordat-response-", null).toFile();
        try {
            file = new RandomAccessFile(created, "rw");
            return file;
        } finally {
            path = created.delete() ? null : created;
        }
    }

    synchronized long size() {
        return reset ? 0 : fileSize + tail.size();
    }

    /** Makes no empty write, because a container may reject any write once the declared length is reached. */
    synchronized void writeTo(OutputStream out) throws IOException {
        if (reset) {
            return;
        }
        if (file != null) {
            file.seek(0);
            byte[] part = new byte[COPY_SIZE];
            for (long left = fileSize; left > 0; left -= COPY_SIZE) {
                int length = (int) Math.min(left, COPY_SIZE);
                file.readFully(part, 0, length);
                out.write(part, 0, length);
            }
        }
        if (tail.size() > 0) {
            tail.writeTo(out);
        }
    }

    /** Ignores further writes until {@link #reset} or {@link #clear}, as a container does. */
    @Override
    public synchronized void close() {
        closed = true;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Empties and reopens the body. The next write or reset discards the content for good. */
    synchronized void reset() {
        if (reset) {
            clear();
        }
        closed = false;
        reset = true;
    }

    /** Restores the content from before the last {@link #reset}. Returns false if it is gone. */
    synchronized boolean undoReset() {
        boolean restorable = reset;
        reset = false;
        return restorable;
    }

    /** Discards the content and its file. */
    synchronized void clear() {
        closed = false;
        reset = false;
        tail.reset();
        fileSize = 0;
        try {
            if (file != null) {
                file.close();
            }
            if (path != null) {
                Files.deleteIfExists(path.toPath());
            }
        } catch (IOException e) {
            LOG.warn("Could not delete the temporary file of a response, problem={}", e.toString());
        }
        file = null;
        path = null;
    }
}
