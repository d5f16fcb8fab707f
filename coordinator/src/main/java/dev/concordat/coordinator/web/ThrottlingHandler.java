package dev.concordat.coordinator.web;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.coyote.Request;
import org.apache.tomcat.util.net.AbstractEndpoint;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.springframework.http.HttpHeaders;

/**
 * Hears connections in their {@link ThrottleSchedule} while many are refused: one that was refused, and a new one, as it may be of somebody who
 * was refused over another. Until then a request stays with the kernel, and takes no buffers. Who is served goes on as ever, and
 * over the same connection nobody waits who has stayed away for as long as he was told. Thread-safe; waits on the thread of the
 * event, which is a virtual one.
 */
final class ThrottlingHandler implements AbstractEndpoint.Handler<NioChannel> {

    /** As the starter calls itself in its requests. It stays away, and may have something else to say over the same connection. */
    private static final String STARTER = "concordat-starter";

    private final AbstractEndpoint.Handler<NioChannel> handler;
    private final ThrottleSchedule turns = new ThrottleSchedule();

    /** From when on each is heard, by a monotonic clock. New ones are not in it. */
    private final Map<SocketWrapperBase<NioChannel>, Long> heardFrom = new ConcurrentHashMap<>();

    /** How long the connection is not heard of which the calling thread has just refused a request, in nanoseconds. */
    private final ThreadLocal<Long> unheard = ThreadLocal.withInitial(() -> 0L);

    ThrottlingHandler(AbstractEndpoint.Handler<NioChannel> handler) {
        this.handler = handler;
    }

    /**
     * Another request of the connection that the calling thread handles. If it was there as soon as the last one was refused, it is
     * heard at once: by then it has buffers, which are worth more than its turn.
     */
    void begin() {
        unheard.remove();
    }

    /** The request that the calling thread handles was refused, with so many seconds to stay away. */
    void refused(Request request, String seconds) {
        if (!STARTER.equals(request.getHeader(HttpHeaders.USER_AGENT))) {
            unheard.set(Math.min(turns.take(System.nanoTime()), TimeUnit.SECONDS.toNanos(Long.parseLong(seconds))));
        }
    }

    /** Events of one connection wait for each other, so nothing is read of it while this sleeps. */
    @Override
    public SocketState process(SocketWrapperBase<NioChannel> connection, SocketEvent event) {
        if (event == SocketEvent.OPEN_READ) {
            long now = System.nanoTime();
            Long from = heardFrom.get(connection);
            sleep(from == null ? turns.ofNewcomer(now) : from - now);
        }
        unheard.remove();
        SocketState state = handler.process(connection, event);
        heardFrom.put(connection, System.nanoTime() + unheard.get());
        if (connection.isClosed() || state == SocketState.CLOSED) {
            heardFrom.remove(connection);
        }
        return state;
    }

    private static void sleep(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void release(SocketWrapperBase<NioChannel> connection) {
        heardFrom.remove(connection);
        handler.release(connection);
    }

    @Override
    public Object getGlobal() {
        return handler.getGlobal();
    }

    @Override
    public void pause() {
        handler.pause();
    }

    @Override
    public void recycle() {
        handler.recycle();
    }
}
