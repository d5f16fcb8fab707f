package dev.concordat.coordinator.log.raft;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.function.CheckedConsumer;

/** Writes files atomically and durably: after a power cut, a file is either unchanged or complete. */
public final class DurableFiles {

    private static final int BUFFER_BYTES = 256 * 1024;

    private DurableFiles() {}

    public static void writeString(Path file, String text) throws IOException {
        write(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Replaces the file. A failed write leaves no temporary file, because a full disk needs the space. */
    static void write(Path file, CheckedConsumer<OutputStream, IOException> content) throws IOException {
        AtomicFileOutputStream out = new AtomicFileOutputStream(file.toFile());
        try {
            BufferedOutputStream buffered = new BufferedOutputStream(out, BUFFER_BYTES);
            content.accept(buffered);
            buffered.flush();
            out.close();
        } finally {
            out.abort();
        }
    }

    /** Syncs a file, or the entries of a directory, to disk. Unlike a FileChannel, this works on an interrupted thread. */
    static void force(Path path) throws IOException {
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
