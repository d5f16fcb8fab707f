package dev.concordat.coordinator.web;

import dev.concordat.protocol.PollRequest;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.ActionCode;

/** Detects that the client of a long poll has closed its connection, which the Servlet API shows only on a later write. */
public final class ClientConnection {

    private static final String ATTRIBUTE = ClientConnection.class.getName();

    private ClientConnection() {}

    /**
     * Whether the client has disconnected; false if unknown. Call it on the request's thread, after the body was read.
     */
    public static boolean isClosed(HttpServletRequest request) {
        if (request.getAttribute(ATTRIBUTE) instanceof org.apache.coyote.Request connection) {
            // A read that does not block. Tomcat reports the end of the stream as one available byte; no client
            // pipelines a poll.
            connection.action(ActionCode.AVAILABLE, true);
            return connection.getAvailable() > 0;
        }
        return false;
    }

    /** Gives polls and requests for locks, which are PUTs, access to their connection. */
    static final class Valve extends ValveBase {

        Valve() {
            super(true);
        }

        @Override
        public void invoke(Request request, Response response) throws IOException, ServletException {
            org.apache.coyote.Request connection = request.getCoyoteRequest();
            if (connection.requestURI().equals(PollRequest.PATH) || "PUT".equals(request.getMethod())) {
                request.setAttribute(ATTRIBUTE, connection);
            }
            getNext().invoke(request, response);
        }
    }
}
