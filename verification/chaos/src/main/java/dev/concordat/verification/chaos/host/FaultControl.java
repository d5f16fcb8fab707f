package dev.concordat.verification.chaos.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Controls the clock and disk faults of a process that preloads {@code faults.c}. Changes apply immediately, and also
 * after the process restarts. Thread-safe.
 */
public final class FaultControl {

    /** The error number of a disk I/O error. */
    public static final int EIO = 5;

    /** Not an error: the flush is skipped. */
    private static final int SKIP_FLUSH = -1;

    private static final int OFFSET = 0;
    private static final int RATE = 8;
    private static final int SINCE = 16;
    private static final int FLUSH_MILLIS = 24;
    private static final int FLUSH_ERROR = 32;
    private static final int WRITE_ERROR = 40;
    private static final int SIZE = 48;

    private final Tools tools;
    private final Path file;
    private final Path disk;
    private final MappedByteBuffer memory;

    /**
     * Maps the control file into memory.
     *
     * @param file the control file, shared with the process
     * @param disk the directory whose files are affected
     */
    public FaultControl(Tools tools, Path file, Path disk) {
        this.tools = tools;
        this.file = file;
        this.disk = disk;
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, SIZE);
            memory.order(ByteOrder.nativeOrder());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the command prefix that preloads the fault library. */
    public List<String> prefix() {
        return List.of("env", "CHAOS_CONTROL=" + file, "CHAOS_DISK=" + disk, "LD_PRELOAD=" + tools.faults());
    }

    /** Shifts the wall clock by the offset and sets its rate, in thousandths of the normal rate. */
    public synchronized void setClock(int offsetSeconds, int rateThousandths) {
        memory.putLong(SINCE, System.currentTimeMillis() * 1_000_000);
        memory.putLong(RATE, (rateThousandths - 1_000) * 1_000L);
        memory.putLong(OFFSET, offsetSeconds * 1_000_000_000L);
    }

    /** Delays every flush by the given time. */
    public synchronized void slowFlush(int millis) {
        memory.putLong(FLUSH_MILLIS, millis);
    }

    /** Makes every flush fail with the given error number; 0 disables the fault. */
    public synchronized void failFlush(int error) {
        memory.putLong(FLUSH_ERROR, error);
    }

    /** Makes every flush succeed immediately without flushing. */
    public synchronized void skipFlush() {
        memory.putLong(FLUSH_ERROR, SKIP_FLUSH);
    }

    /** Removes all faults. */
    public synchronized void heal() {
        setClock(0, 1_000);
        slowFlush(0);
        failFlush(0);
        memory.putLong(WRITE_ERROR, 0);
    }
}
