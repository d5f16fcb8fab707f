package dev.concordat.coordinator.web.overload;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.catalina.connector.CoyoteAdapter;
import org.apache.coyote.Response;
import org.apache.tomcat.util.http.FastHttpDateFormat;
import org.apache.tomcat.util.http.MimeHeaders;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.NioEndpoint.NioSocketWrapper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;

/**
 * Lets a long poll wait without Tomcat's request processor, which holds about 100 KB even for an asynchronous servlet.
 * The request passes all filters and ends without output. Tomcat recycles the processor, and the same thread then waits
 * for the content and writes it to the socket.
 *
 * <p>An instance serves one socket event. Its thread holds Tomcat's lock of the connection throughout.
 */
public final class DeferredResponse {

    private static final Logger LOGGER = LoggerFactory.getLogger(DeferredResponse.class);
    private static final ScopedValue<DeferredResponse> CURRENT = ScopedValue.newInstance();
    private static final long NO_TIMEOUT = -1;

    private final NioSocketWrapper connection;
    private @Nullable Response servletResponse;
    private @Nullable String server;
    private @Nullable Pending pending;

    /** The status, headers and body of a response. */
    public record Content(int status, Map<String, String> headers, String body) {}

    /** Supplies the content of a response. */
    @FunctionalInterface
    public interface Source {
        /** Blocks until the content is known. Must not use the servlet request, which is recycled by then. */
        Content await(BooleanSupplier isClosed);
    }

    private record Pending(StringBuilder headers, Source source) {}

    private DeferredResponse(NioSocketWrapper connection) {
        this.connection = connection;
    }

    /**
     * Replaces the response of the current request. Headers that are already set are kept; later output is discarded.
     *
     * @return false if the caller has to respond as usual, as on HTTP/2
     */
    public static boolean tryDefer(Source source) {
        return CURRENT.isBound() && CURRENT.get().defer(source);
    }

    /** Runs Tomcat's processing of a socket event, and then sends the deferred response if there is one. */
    static SocketState process(NioSocketWrapper connection, Supplier<SocketState> processing) {
        DeferredResponse deferred = new DeferredResponse(connection);
        SocketState state = ScopedValue.where(CURRENT, deferred).call(processing::get);
        return deferred.sendPending(state != SocketState.CLOSED) ? state : SocketState.CLOSED;
    }

    /**
     * Starts a request. If it was pipelined, the previous response is sent first.
     *
     * @param server the configured {@code Server} header
     */
    static void onRequestStart(Response response, @Nullable String server) throws IOException {
        if (CURRENT.isBound()) {
            DeferredResponse deferred = CURRENT.get();
            if (!deferred.sendPending(true)) {
                throw new IOException("Could not send the response to the previous request");
            }
            deferred.servletResponse = response.getRequest().protocol().equals("HTTP/2.0") ? null : response;
            deferred.server = server;
        }
    }

    private boolean defer(Source source) {
        Response response = servletResponse;
        if (response == null) {
            return false;
        }
        StringBuilder headers = new StringBuilder();
        MimeHeaders existing = response.getMimeHeaders();
        for (int i = 0; i < existing.size(); i++) {
            append(headers, existing.getName(i).toString(), existing.getValue(i).toString());
        }
        if (server != null) {
            append(headers, HttpHeaders.SERVER, server);
        }
        // Tomcat writes no headers for a committed response, and no body for a suspended one.
        response.setCommitted(true);
        ((org.apache.catalina.connector.Response) response.getNote(CoyoteAdapter.ADAPTER_NOTES)).setSuspended(true);
        servletResponse = null;
        pending = new Pending(headers, source);
        return true;
    }

    /** Returns false if the connection failed. */
    private boolean sendPending(boolean keepAlive) {
        Pending response = pending;
        if (response == null) {
            return true;
        }
        pending = null;
        // Tomcat considers the connection idle, but the keep-alive timeout must start after the response.
        long readTimeout = connection.getReadTimeout();
        connection.setReadTimeout(NO_TIMEOUT);
        try {
            write(response.headers(), response.source().await(this::isClosed), keepAlive);
            return true;
        } catch (IOException e) {
            LOGGER.debug("Could not send a deferred response", e);
            return false;
        } finally {
            connection.updateLastRead();
            connection.setReadTimeout(readTimeout);
        }
    }

    private boolean isClosed() {
        try {
            // Does not block or consume input. At the end of the stream, Tomcat returns -1 or throws, by its version.
            return connection.read(false, new byte[0], 0, 0) < 0 || connection.isClosed();
        } catch (IOException closed) {
            return true;
        }
    }

    private void write(StringBuilder headers, Content content, boolean keepAlive) throws IOException {
        if (connection.isClosed()) {
            throw new IOException("The server has closed the connection");
        }
        byte[] body = content.body().getBytes(StandardCharsets.UTF_8);
        content.headers().forEach((name, value) -> append(headers, name, value));
        append(headers, HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length));
        append(headers, HttpHeaders.DATE, FastHttpDateFormat.getCurrentDate());
        append(headers, HttpHeaders.CONNECTION, keepAlive ? "keep-alive" : "close");
        byte[] head =
                ("HTTP/1.1 " + content.status() + " \r\n" + headers + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
        connection.updateLastWrite();
        connection.write(true, head, 0, head.length);
        connection.write(true, body, 0, body.length);
        connection.flush(true);
    }

    private static void append(StringBuilder headers, String name, String value) {
        headers.append(name)
                .append(": ")
                .append(value.replace('\r', ' ').replace('\n', ' '))
                .append("\r\n");
    }
}
