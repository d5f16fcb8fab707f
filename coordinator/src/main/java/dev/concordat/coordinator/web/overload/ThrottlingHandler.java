package dev.concordat.coordinator.web.overload;

import dev.concordat.protocol.internal.Sleep;
import dev.concordat.protocol.internal.StarterAgent;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.coyote.Request;
import org.apache.tomcat.util.net.AbstractEndpoint;
import org.apache.tomcat.util.net.ApplicationBufferHandler;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint.NioSocketWrapper;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.springframework.http.HttpHeaders;

/**
 * Delays reading from connections according to a {@link ThrottleSchedule} while many requests are being rejected. This
 * applies to a connection whose request was rejected, and to a new one, whose client may have been rejected on another
 * connection. A delayed request stays in the kernel and uses no buffers.
 *
 * <p>Connections whose requests are accepted are not delayed, nor is a client that honors {@code Retry-After} on the
 * same connection. Thread-safe; sleeps on the event's thread, which is virtual.
 */
final class ThrottlingHandler implements AbstractEndpoint.Handler<NioChannel> {

    /**
     * The starter's {@code User-Agent}. The starter is exempt, because it backs off and may send other requests on the
     * same connection.
     */
    private static final String STARTER_USER_AGENT = StarterAgent.NAME;

    /** A request holds about 128 KB while it is open; this leaves a quarter of the free heap for other uses. */
    private static final long HEAP_PER_REQUEST = 170 * 1024;

    private static final long IDLE_HEAP_BYTES = 64 * 1024 * 1024;

    /** Keeps a burst on thousands of connections in the kernel, because its buffers would exhaust the heap. */
    private final Semaphore openRequests = new Semaphore(
            Math.clamp((Runtime.getRuntime().maxMemory() - IDLE_HEAP_BYTES) / HEAP_PER_REQUEST, 512, 65_536));

    private final AbstractEndpoint.Handler<NioChannel> handler;
    private final ThrottleSchedule schedule = new ThrottleSchedule();

    /** The monotonic time from which each connection may be read. New connections have no entry. */
    private final Map<SocketWrapperBase<NioChannel>, Long> readableAt = new ConcurrentHashMap<>();

    /** The delay, in nanoseconds, for the connection whose request the current thread has just rejected. */
    private final ThreadLocal<Long> pendingDelay = ThreadLocal.withInitial(() -> 0L);

    ThrottlingHandler(AbstractEndpoint.Handler<NioChannel> handler) {
        this.handler = handler;
    }

    /**
     * Starts another request on the current thread's connection. A request that had already arrived when the previous
     * one was rejected is not delayed: it holds buffers by then, and releasing them matters more than the schedule.
     */
    void onRequestStart() {
        pendingDelay.remove();
    }

    /** Records that the current thread's request was rejected with the given {@code Retry-After} seconds. */
    void onRejected(Request request, String seconds) {
        if (!STARTER_USER_AGENT.equals(request.getHeader(HttpHeaders.USER_AGENT))) {
            pendingDelay.set(Math.min(
                    schedule.recordRejection(System.nanoTime()), TimeUnit.SECONDS.toNanos(Long.parseLong(seconds))));
        }
    }

    /** A connection's events are processed one at a time, so nothing is read from it while this method sleeps. */
    @Override
    public SocketState process(SocketWrapperBase<NioChannel> connection, SocketEvent event) {
        // A deferred response holds no request buffers, so it waits without a permit.
        return connection instanceof NioSocketWrapper socket
                ? DeferredResponse.process(socket, () -> processThrottled(connection, event))
                : processThrottled(connection, event);
    }

    private SocketState processThrottled(SocketWrapperBase<NioChannel> connection, SocketEvent event) {
        if (event == SocketEvent.OPEN_READ) {
            long now = System.nanoTime();
            Long notBefore = readableAt.get(connection);
            Sleep.unlessInterrupted(
                    Duration.ofNanos(notBefore == null ? schedule.newConnectionDelay(now) : notBefore - now));
        }
        pendingDelay.remove();
        SocketState state;
        openRequests.acquireUninterruptibly();
        try {
            state = handler.process(connection, event);
        } finally {
            openRequests.release();
        }
        if (state == SocketState.OPEN || state == SocketState.CLOSED) {
            // Otherwise each idle connection keeps the buffers of its last request reachable.
            connection.setAppReadBufHandler(ApplicationBufferHandler.EMPTY);
        }
        readableAt.put(connection, System.nanoTime() + pendingDelay.get());
        if (connection.isClosed() || state == SocketState.CLOSED) {
            readableAt.remove(connection);
        }
        return state;
    }

    @Override
    public void release(SocketWrapperBase<NioChannel> connection) {
        readableAt.remove(connection);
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
