package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.incoming.CallerConnections;
import dev.concordat.participant.internal.transaction.incoming.CallerConnections.Reuse;
import dev.concordat.protocol.TransactionHeader;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletConnection;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.http.HttpHeaders;

/** Reports each request's connection to {@link CallerConnections}, and closes it after the response during a shutdown. */
public final class ConnectionDrainFilter implements Filter {

    /** The request attribute that holds a call's {@link CallerConnections.Request}. */
    static final String ATTRIBUTE = CallerConnections.Request.class.getName();

    private static final String CLOSE = "close";

    private final CallerConnections connections;

    public ConnectionDrainFilter(CallerConnections connections) {
        this.connections = connections;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest http = (HttpServletRequest) request;
        ServletConnection connection = request.getServletConnection();
        if (connection == null) {
            // An adapter without a socket, as in a serverless function.
            chain.doFilter(request, response);
            return;
        }
        boolean call = http.getHeader(TransactionHeader.NAME) != null;
        try (CallerConnections.Request open = connections.onRequest(connection.getConnectionId(), reuse(http), call)) {
            if (open.isLast()) {
                ((HttpServletResponse) response).setHeader(HttpHeaders.CONNECTION, CLOSE);
            }
            if (call) {
                request.setAttribute(ATTRIBUTE, open);
            }
            chain.doFilter(request, response);
        }
    }

    private static Reuse reuse(HttpServletRequest request) {
        if (!request.getProtocol().startsWith("HTTP/1")) {
            return Reuse.MULTIPLEXED;
        }
        String option = request.getHeader(HttpHeaders.CONNECTION);
        boolean persistent = request.getProtocol().equals("HTTP/1.0")
                ? "keep-alive".equalsIgnoreCase(option)
                : !CLOSE.equalsIgnoreCase(option);
        return persistent && !"websocket".equalsIgnoreCase(request.getHeader(HttpHeaders.UPGRADE))
                ? Reuse.KEEP_ALIVE
                : Reuse.NONE;
    }
}
