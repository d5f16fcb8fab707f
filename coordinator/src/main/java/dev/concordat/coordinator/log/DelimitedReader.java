package dev.concordat.coordinator.log;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads length-prefixed messages, and checks that each has the declared length. The Protocol Buffers reader accepts a
 * message that ends with its stream, regardless of the declared length.
 */
final class DelimitedReader {

    private DelimitedReader() {}

    /**
     * Reads the next message. Allocates memory only for the bytes present, regardless of the declared length.
     *
     * @return null at the end of the stream
     * @throws UnreadableLogException if the stream ends within the message
     */
    static byte @Nullable [] next(InputStream in) throws IOException {
        int first = in.read();
        if (first < 0) {
            return null;
        }
        int length = CodedInputStream.readRawVarint32(first, in);
        byte[] message = length < 0 ? new byte[0] : in.readNBytes(length);
        if (message.length != length) {
            throw new UnreadableLogException("it is cut short or damaged: a record is shorter than it says");
        }
        return message;
    }
}
