package dev.concordat.coordinator.fuzz;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends bytes that an HTTP client would refuse to send, each time over a new connection, and reads the response. */
public final class RawHttp {

    private static final int TIMEOUT_MILLIS = 60_000;

    private final int port;

    public RawHttp(int port) {
        this.port = port;
    }

    /**
     * An HTTP response.
     *
     * @param status 0 if there was none
     * @param headers names in lower case
     */
    public record Response(int status, Map<String, String> headers, String body) {}

    /**
     * Sends the request, closes the output, and reads until the server closes the connection.
     *
     * @throws SocketException if the connection breaks before any byte is received
     */
    public Response exchange(byte[] request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            // A server may respond and close while undeclared bytes are still being sent, such as a body without a
            // length.
            SocketException broken = null;
            try {
                socket.getOutputStream().write(request);
                socket.shutdownOutput();
            } catch (SocketException whileSending) {
                broken = whileSending;
            }
            ByteArrayOutputStream received = new ByteArrayOutputStream();
            try {
                socket.getInputStream().transferTo(received);
            } catch (SocketException whileReading) {
                broken = whileReading;
            }
            if (broken != null && received.size() == 0) {
                throw broken;
            }
            return parse(received.toByteArray());
        }
    }

    private static Response parse(byte[] bytes) throws IOException {
        ByteArrayInputStream in = new ByteArrayInputStream(bytes);
        String first = line(in);
        if (first == null || !first.startsWith("HTTP/")) {
            // The connection was closed, or the response has no status line, as in HTTP 0.9.
            return new Response(0, Map.of(), new String(bytes, StandardCharsets.UTF_8));
        }
        int status = Integer.parseInt(first.split(" ", 3)[1]);
        Map<String, String> headers = new LinkedHashMap<>();
        for (String line = line(in); line != null && !line.isEmpty(); line = line(in)) {
            int colon = line.indexOf(':');
            headers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip());
        }
        if (status == 100) {
            return parse(in.readAllBytes());
        }
        byte[] body = "chunked".equals(headers.get("transfer-encoding"))
                ? chunks(in)
                : content(in, headers.get("content-length"));
        return new Response(status, headers, new String(body, StandardCharsets.UTF_8));
    }

    /** Reads only this response's body: a mutation can split a request into two, each with its own response. */
    private static byte[] content(ByteArrayInputStream in, @Nullable String length) throws IOException {
        return length == null ? in.readAllBytes() : in.readNBytes(Integer.parseInt(length));
    }

    private static byte[] chunks(ByteArrayInputStream in) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (String size = line(in); size != null && !size.isEmpty(); size = line(in)) {
            body.writeBytes(in.readNBytes(Integer.parseInt(size, 16)));
            line(in);
        }
        return body.toByteArray();
    }

    private static @Nullable String line(ByteArrayInputStream in) {
        if (in.available() == 0) {
            return null;
        }
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c >= 0 && c != '\n'; c = in.read()) {
            line.append((char) c);
        }
        return line.toString().stripTrailing();
    }
}
