package dev.concordat.coordinator.web;

import org.apache.coyote.Adapter;
import org.apache.coyote.Request;
import org.apache.coyote.Response;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.tomcat.util.net.SocketEvent;
import org.springframework.http.HttpHeaders;

/**
 * HTTP that keeps a connection after a 503. Tomcat closes it, as after a request that was not understood; then whoever is
 * asked to come back later comes back at once, for another connection, which costs an overloaded node more than the refusal.
 *
 * <p>Tomcat looks at the status three times: before it writes the headers, when it writes them, and after all. It sees
 * {@link #KEPT} the first and the last time.
 *
 * <p>Public because Tomcat makes it by its name.
 */
public final class KeepAliveProtocol extends Http11NioProtocol {

    /** Stands for a 503 after which the connection is kept; never sent. */
    static final int KEPT = 599;

    private static final int UNAVAILABLE = 503;

    /** Free for those who embed Tomcat: its own parts use the first few. */
    private static final int NOTE = 30;

    /**
     * Each connection has one of these in each direction for as long as it is open, idle or not: with Tomcat's 8 KB, 1,500 of them took
     * a tenth of a small heap. Most requests fit in, and larger ones come in pieces.
     */
    private static final int BUFFER_BYTES = 2_048;

    private final ThrottlingHandler inTurn = new ThrottlingHandler(getHandler());

    /** With Tomcat's own settings but for the buffers. */
    public KeepAliveProtocol() {
        getEndpoint().setHandler(inTurn);
        getEndpoint().getSocketProperties().setAppReadBufSize(BUFFER_BYTES);
        getEndpoint().getSocketProperties().setAppWriteBufSize(BUFFER_BYTES);
    }

    /** Asked between the first look and the second. */
    @Override
    public boolean useCompression(Request request, Response response) {
        if (response.getStatus() == KEPT) {
            response.setStatus(UNAVAILABLE);
            response.setNote(NOTE, true);
        }
        return super.useCompression(request, response);
    }

    @Override
    public void setAdapter(Adapter adapter) {
        super.setAdapter(new Restoring(adapter, inTurn));
    }

    private record Restoring(Adapter adapter, ThrottlingHandler inTurn) implements Adapter {

        @Override
        public void service(Request request, Response response) throws Exception {
            inTurn.begin();
            adapter.service(request, response);
            String seconds = response.getMimeHeaders().getHeader(HttpHeaders.RETRY_AFTER);
            if (seconds != null) {
                inTurn.refused(request, seconds);
            }
            if (response.getNote(NOTE) != null) {
                response.setNote(NOTE, null);
                response.setStatus(KEPT);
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
