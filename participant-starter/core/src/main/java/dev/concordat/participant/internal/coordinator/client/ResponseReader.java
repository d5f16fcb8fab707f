package dev.concordat.participant.internal.coordinator.client;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Parses one HTTP/1.1 response (RFC 9112). It keeps the received bytes, so that a read that timed out can be repeated,
 * also by another thread. Not thread-safe.
 */
final class ResponseReader {

    /** Several times the size of a coordinator's largest response, the outcomes of 1,000 branches. */
    static final int MAX_BODY_BYTES = 1 << 20;

    /** Limits the whole message, with its headers and chunk sizes. */
    private static final int MAX_MESSAGE_BYTES = 2 * MAX_BODY_BYTES;

    private byte[] buffer = new byte[1_024];
    private int received;
    private int position;
    private final Source source;

    /** Supplies bytes as {@link java.io.InputStream#read(byte[], int, int)} does. */
    interface Source {
        int read(byte[] into, int offset, int length) throws IOException;
    }

    private record Head(int status, Map<String, String> headers, boolean keepAlive) {}

    ResponseReader(Source source) {
        this.source = source;
    }

    /** Reads the response from its start. A malformed, truncated or oversized one fails with an exception. */
    NodeResponse read() throws IOException {
        Head head = readFinalHead();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        boolean delimited = head.status() == 204 || head.status() == 304 || readBody(head.headers(), body);
        return new NodeResponse(
                head.status(),
                head.headers(),
                body.toString(StandardCharsets.UTF_8),
                head.keepAlive() && delimited && position == received);
    }

    /** Reads a proxy's response to CONNECT, and returns its status. */
    int readTunnelStatus() throws IOException {
        return readFinalHead().status();
    }

    private Head readFinalHead() throws IOException {
        position = 0;
        while (true) {
            String[] line = readLine().split(" ", 3);
            if (line.length < 2 || !line[0].startsWith("HTTP/1.")) {
                throw new ProtocolException("the response is not HTTP/1.1");
            }
            int status = parseNumber(line[1], 10);
            Map<String, String> headers = readHeaders();
            if (status >= 200) {
                boolean closes = headers.getOrDefault("connection", "")
                        .toLowerCase(Locale.ROOT)
                        .contains("close");
                return new Head(status, headers, line[0].equals("HTTP/1.1") && !closes);
            }
        }
    }

    private Map<String, String> readHeaders() throws IOException {
        Map<String, String> headers = new HashMap<>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                headers.merge(
                        line.substring(0, colon).toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).trim(),
                        (first, next) -> first.equals(next) ? first : first + ", " + next);
            }
        }
        return headers;
    }

    /** Returns false if only the end of the connection delimits the body. */
    private boolean readBody(Map<String, String> headers, ByteArrayOutputStream body) throws IOException {
        String encoding = headers.get("transfer-encoding");
        String length = headers.get("content-length");
        if (encoding != null) {
            if (!encoding.equalsIgnoreCase("chunked")) {
                throw new ProtocolException("the response has an unsupported transfer encoding");
            }
            readChunks(body);
        } else if (length != null) {
            copy(parseNumber(length, 10), body);
        } else {
            do {
                copy(received - position, body);
            } while (receive());
        }
        return encoding != null || length != null;
    }

    private void readChunks(ByteArrayOutputStream body) throws IOException {
        for (int size = readChunkSize(); size > 0; size = readChunkSize()) {
            copy(size, body);
            if (!readLine().isEmpty()) {
                throw new ProtocolException("a chunk of the response is longer than its size");
            }
        }
        readHeaders();
    }

    private int readChunkSize() throws IOException {
        return parseNumber(readLine().split(";", 2)[0].trim(), 16);
    }

    private static int parseNumber(String digits, int radix) throws IOException {
        try {
            return Math.toIntExact(Integer.toUnsignedLong(Integer.parseUnsignedInt(digits, radix)));
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IOException("the response has a malformed status or length", e);
        }
    }

    private void copy(int count, ByteArrayOutputStream body) throws IOException {
        if (count > MAX_BODY_BYTES - body.size()) {
            throw tooLong();
        }
        require(count);
        body.write(buffer, position, count);
        position += count;
    }

    private String readLine() throws IOException {
        int start = position;
        do {
            require(1);
        } while (buffer[position++] != '\n');
        return new String(buffer, start, position - start, StandardCharsets.ISO_8859_1).stripTrailing();
    }

    private void require(int count) throws IOException {
        while (received - position < count) {
            if (!receive()) {
                throw new EOFException("the connection was closed after " + received + " bytes of the response");
            }
        }
    }

    private boolean receive() throws IOException {
        if (received >= MAX_MESSAGE_BYTES) {
            throw tooLong();
        }
        if (received == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * received);
        }
        int count = source.read(buffer, received, buffer.length - received);
        received += Math.max(0, count);
        return count >= 0;
    }

    private static IOException tooLong() {
        return new ProtocolException("the response is longer than " + MAX_BODY_BYTES + " bytes");
    }
}
