package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.TlsFailure;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request, at most once, and reads its response. It never resends: if the node had decided and died, the
 * failed reconnection would make a commit appear undelivered (S23). One thread may begin the call and another finish
 * it. Only {@link #close} is thread-safe.
 */
final class HttpCall {

    private final NodeConnections pool;
    private final NodeRequest request;
    private final long deadline;
    private final AtomicReference<@Nullable NodeConnection> connection = new AtomicReference<>();

    /** Set before the first byte is written. */
    private @Nullable ResponseReader reader;

    private long readDeadline;
    private boolean newConnection;

    HttpCall(NodeConnections pool, NodeRequest request) {
        this.pool = pool;
        this.request = request;
        this.deadline = System.nanoTime() + request.timeout().toNanos();
    }

    /**
     * Executes as much of the call as is possible within the limit. That excludes connecting, because a name lookup has no timeout.
     *
     * @return null if {@link #finish} or {@link #close} must follow
     */
    @Nullable
    NodeResponse begin(Duration limit) throws IOException {
        boolean inline = !limit.isZero() && request.fitsSendBuffer();
        NodeConnection idle = inline ? pool.reuse(request.node()) : null;
        if (idle == null) {
            return null;
        }
        long now = System.nanoTime();
        try {
            return receive(send(idle), now + Math.min(limit.toNanos(), deadline - now));
        } catch (SocketTimeoutException slow) {
            return null;
        }
    }

    /** Executes the call, or the rest of it. */
    NodeResponse finish() throws IOException {
        try {
            return receive(reader == null ? send(connect()) : reader, deadline);
        } catch (SocketTimeoutException silent) {
            distrustPool();
            throw silent;
        } finally {
            close();
        }
    }

    private NodeConnection connect() throws IOException {
        NodeConnection idle = pool.reuse(request.node());
        newConnection = idle == null;
        return idle == null ? pool.open(request.node(), deadline) : idle;
    }

    private ResponseReader send(NodeConnection open) throws IOException {
        connection.set(open);
        reader = new ResponseReader((into, offset, length) -> open.read(into, offset, length, readDeadline));
        open.write(request, deadline);
        return reader;
    }

    private NodeResponse receive(ResponseReader from, long until) throws IOException {
        readDeadline = until;
        NodeResponse response = from.read();
        boolean unavailable = response.isUnavailable();
        if (unavailable) {
            distrustPool();
        }
        NodeConnection reusable = response.keepAlive() && !unavailable ? connection.getAndSet(null) : null;
        if (reusable != null) {
            pool.release(reusable);
        }
        close();
        return response;
    }

    /**
     * Closes the idle connections after a pooled one reached a faulty node, because each of them could cost another
     * attempt. A new connection shows nothing about them: a TCP balancer may have sent it to another node.
     */
    private void distrustPool() {
        if (!newConnection) {
            pool.closeIdle(request.node());
        }
    }

    /** Classifies a failure of this call. After the first byte, the node may have executed the request. */
    RequestResult resultOf(Throwable failure) {
        if (failure instanceof SSLException && (reader == null || isCertificateRejection(failure))) {
            return new RequestResult.NotDelivered(RequestResult.NotDelivered.TLS_FAILURE + request.uri() + ": "
                    + TlsFailure.reason(failure, "concordat.coordinator.ssl-bundle"));
        }
        if (reader == null && failure instanceof ConnectException) {
            return new RequestResult.NotDelivered("no connection to " + request.uri() + ": " + failure
                    + ". Start a coordinator there (java -jar concordat-coordinator.jar), or correct the URL");
        }
        return reader == null && failure instanceof IOException
                ? new RequestResult.NotDelivered("no connection to " + request.uri() + ": " + failure)
                : new RequestResult.Lost("no response from " + request.uri() + ": " + failure);
    }

    /** With TLS 1.3 the server's handshake alert arrives after the request was written. The server has not read it. */
    private boolean isCertificateRejection(Throwable failure) {
        return newConnection
                && failure instanceof SSLHandshakeException
                && String.valueOf(failure.getMessage()).contains("Received fatal alert");
    }

    /** Closes the connection, unless it is back in the pool. */
    void close() {
        NodeConnection open = connection.getAndSet(null);
        if (open != null) {
            open.close();
        }
    }
}
