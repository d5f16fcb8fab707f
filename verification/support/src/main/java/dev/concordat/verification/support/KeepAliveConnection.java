package dev.concordat.verification.support;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A minimal HTTP client on one keep-alive connection, so that a load generator takes little CPU time from the server. Not thread-safe. */
public final class KeepAliveConnection implements AutoCloseable {

    private static final int TIMEOUT_MILLIS = 60_000;

    private final int port;
    private @Nullable Socket socket;
    private @Nullable InputStream in;
    private int opened;
    private int status;
    private int retryAfter = 1;
    private final StringBuilder body = new StringBuilder();

    public KeepAliveConnection(int port) {
        this.port = port;
    }

    /**
     * Posts JSON, and opens a connection if there is none.
     *
     * @return the status
     */
    public int post(String path, String body) throws IOException {
        return post(path, "application/json", body);
    }

    public int post(String path, String type, String body) throws IOException {
        return send("POST", path, type, body);
    }

    /** Sends a request with any method, and returns the status. */
    public int send(String method, String path, String type, String body) throws IOException {
        Socket open = open();
        String request = method + " " + path + " HTTP/1.1\r\nHost: 127.0.0.1:" + port + "\r\nContent-Type: " + type
                + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        try {
            open.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return readResponse();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Returns how many connections were opened. */
    public int opened() {
        return opened;
    }

    /** Returns the status of the last response. */
    public int status() {
        return status;
    }

    /** Returns the body of the last response. */
    public String body() {
        return body.toString();
    }

    /** Returns the most recent Retry-After value, in seconds. */
    public int retryAfter() {
        return retryAfter;
    }

    private Socket open() throws IOException {
        Socket current = socket;
        if (current != null) {
            return current;
        }
        Socket created = new Socket(InetAddress.getLoopbackAddress(), port);
        created.setTcpNoDelay(true);
        created.setSoTimeout(TIMEOUT_MILLIS);
        in = new BufferedInputStream(created.getInputStream(), 2_048);
        socket = created;
        opened++;
        return created;
    }

    private int readResponse() throws IOException {
        status = Integer.parseInt(readLine().split(" ", -1)[1]);
        int length = 0;
        boolean closeAfter = false;
        boolean chunked = false;
        for (String header = readLine(); !header.isEmpty(); header = readLine()) {
            String lower = header.toLowerCase(Locale.ROOT);
            if (lower.startsWith("content-length:")) {
                length = Integer.parseInt(lower.substring(15).strip());
            }
            if (lower.startsWith("retry-after:")) {
                retryAfter = Integer.parseInt(lower.substring(12).strip());
            }
            chunked |= lower.startsWith("transfer-encoding: chunked");
            closeAfter |= lower.startsWith("connection: close");
        }
        body.setLength(0);
        if (chunked) {
            readChunks();
        } else {
            read(length);
        }
        if (closeAfter) {
            close();
        }
        return status;
    }

    private void readChunks() throws IOException {
        int length;
        do {
            length = Integer.parseInt(readLine(), 16);
            read(length);
            readLine();
        } while (length > 0);
    }

    private void read(int bytes) throws IOException {
        if (in != null) {
            body.append(new String(in.readNBytes(bytes), StandardCharsets.UTF_8));
        }
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        while (true) {
            int next = in == null ? -1 : in.read();
            if (next < 0) {
                throw new EOFException("the connection was closed");
            }
            if (next == '\n') {
                return line.toString();
            }
            if (next != '\r') {
                line.append((char) next);
            }
        }
    }

    /** Closes the connection. The next request opens a new one. */
    public void disconnect() throws IOException {
        close();
    }

    @Override
    public void close() throws IOException {
        Socket current = socket;
        socket = null;
        in = null;
        if (current != null) {
            current.close();
        }
    }
}
