package dev.concordat.coordinator.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Copies a stream to a file. It has no overall timeout, but fails after 30 s without data. */
final class Download {

    private static final int BUFFER_BYTES = 64 * 1024;
    private static final long POLL_MILLIS = 500;
    private static final int MAX_IDLE_POLLS = 60;

    private final InputStream from;
    private final Path to;
    private final AtomicLong copied = new AtomicLong();

    Download(InputStream from, Path to) {
        this.from = from;
        this.to = to;
    }

    /** Runs the download and returns the number of bytes copied. */
    long run(LongConsumer progress) throws IOException {
        FutureTask<Long> task = new FutureTask<>(this::copy);
        Thread.ofVirtual().name("download").start(task);
        long previousBytes = 0;
        for (int idlePolls = 0; idlePolls < MAX_IDLE_POLLS; idlePolls++) {
            try {
                return task.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException stillRunning) {
                long currentBytes = copied.get();
                idlePolls = currentBytes > previousBytes ? 0 : idlePolls;
                previousBytes = currentBytes;
                progress.accept(currentBytes);
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
            } catch (InterruptedException e) {
                from.close();
                Thread.currentThread().interrupt();
                throw new ClientFailure("It was interrupted", "Try again");
            }
        }
        from.close();
        throw new IOException("no data received for 30 s");
    }

    private long copy() throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (OutputStream out = Files.newOutputStream(to)) {
            for (int read = from.read(buffer); read >= 0; read = from.read(buffer)) {
                out.write(buffer, 0, read);
                copied.addAndGet(read);
            }
        }
        return copied.get();
    }
}
