package dev.concordat.coordinator.web.overload;

import org.apache.coyote.Adapter;
import org.apache.coyote.Request;
import org.apache.coyote.Response;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.tomcat.util.net.SocketEvent;
import org.springframework.http.HttpHeaders;

/**
 * A Tomcat HTTP protocol that keeps the connection open after a 503. By default Tomcat closes it, as after a malformed
 * request. A client that should retry later then reconnects immediately, which costs an overloaded node more than the
 * rejection.
 *
 * <p>Tomcat reads the status three times: before writing the headers, while writing them, and after the request. The
 * first and the last read return {@link #KEEP_ALIVE_STATUS}.
 *
 * <p>Public because Tomcat instantiates it by class name.
 */
public final class KeepAliveProtocol extends Http11NioProtocol {

    /** The placeholder status of a 503 that keeps the connection open; never sent. */
    static final int KEEP_ALIVE_STATUS = 599;

    private static final int UNAVAILABLE = 503;

    /** A note index that is free for applications that embed Tomcat, which itself uses the first few. */
    private static final int NOTE = 30;

    /**
     * The size of a connection's read buffer and write buffer, which it holds even while idle. With Tomcat's default of
     * 8 KB, 1,500 connections used a tenth of a small heap. Most requests fit, and larger ones are read in pieces.
     */
    private static final int BUFFER_BYTES = 2_048;

    private final ThrottlingHandler throttling = new ThrottlingHandler(getHandler());

    /** Creates the protocol with Tomcat's default settings, except for the buffer sizes. */
    public KeepAliveProtocol() {
        getEndpoint().setHandler(throttling);
        getEndpoint().getSocketProperties().setAppReadBufSize(BUFFER_BYTES);
        getEndpoint().getSocketProperties().setAppWriteBufSize(BUFFER_BYTES);
    }

    /** Restores the real status. Tomcat calls this between its first and second read of the status. */
    @Override
    public boolean useCompression(Request request, Response response) {
        if (response.getStatus() == KEEP_ALIVE_STATUS) {
            response.setStatus(UNAVAILABLE);
            response.setNote(NOTE, true);
        }
        return super.useCompression(request, response);
    }

    @Override
    public void setAdapter(Adapter adapter) {
        super.setAdapter(new KeepAliveAdapter(adapter, throttling, this));
    }

    private record KeepAliveAdapter(Adapter adapter, ThrottlingHandler throttling, KeepAliveProtocol protocol)
            implements Adapter {

        @Override
        public void service(Request request, Response response) throws Exception {
            DeferredResponse.onRequestStart(response, protocol.getServer());
            throttling.onRequestStart();
            adapter.service(request, response);
            String seconds = response.getMimeHeaders().getHeader(HttpHeaders.RETRY_AFTER);
            if (seconds != null) {
                throttling.onRejected(request, seconds);
            }
            if (response.getNote(NOTE) != null) {
                response.setNote(NOTE, null);
                response.setStatus(KEEP_ALIVE_STATUS);
            }
        }

        @Override
        public boolean prepare(Request request, Response response) throws Exception {
            return adapter.prepare(request, response);
        }

        @Override
        public boolean asyncDispatch(Request request, Response response, SocketEvent event) throws Exception {
            return adapter.asyncDispatch(request, response, event);
        }

        @Override
        public void log(Request request, Response response, long millis) {
            adapter.log(request, response, millis);
        }

        @Override
        public void checkRecycled(Request request, Response response) {
            adapter.checkRecycled(request, response);
        }

        @Override
        public String getDomain() {
            return adapter.getDomain();
        }
    }
}
