package dev.concordat.participant.internal.coordinator.client;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The pool of connections to the coordinators. After a certificate change, new requests use new connections, while
 * requests in flight finish on the old ones. Thread-safe.
 */
final class NodeConnections {

    /** Half of a coordinator's keep-alive timeout, so that it does not close a connection that is about to be used. */
    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int MAX_IDLE = 256;

    private final CoordinatorSettings settings;
    private final ClientThreads threads;
    private final NodeResolver dns;

    /** The most recently used connection is first. */
    private final Deque<Idle> idle = new ArrayDeque<>();

    private boolean evictionScheduled;

    private record Idle(NodeConnection connection, long expiresAt) {}

    NodeConnections(CoordinatorSettings settings, ClientThreads threads, NodeResolver dns) {
        this.settings = settings;
        this.threads = threads;
        this.dns = dns;
    }

    /** Takes an idle connection that is still open; null if there is none. */
    @Nullable
    NodeConnection reuse(Endpoint node) {
        NodeConnection.Route route = routeTo(node);
        NodeConnection connection = take(route);
        while (connection != null && connection.isStale()) {
            connection.close();
            connection = take(route);
        }
        return connection;
    }

    NodeConnection open(Endpoint node, long deadline) throws IOException {
        long now = System.nanoTime();
        try {
            return NodeConnection.open(
                    routeTo(node),
                    dns,
                    settings.tls(),
                    now + Math.min(deadline - now, settings.connectTimeout().toNanos()),
                    deadline);
        } catch (IOException unreachable) {
            dns.expire();
            throw unreachable;
        }
    }

    private NodeConnection.Route routeTo(Endpoint node) {
        Supplier<SSLContext> tls = settings.tls();
        return new NodeConnection.Route(node, tls == null ? null : tls.get());
    }

    private synchronized @Nullable NodeConnection take(NodeConnection.Route route) {
        for (Iterator<Idle> candidates = idle.iterator(); candidates.hasNext(); ) {
            NodeConnection connection = candidates.next().connection();
            if (connection.route().equals(route)) {
                candidates.remove();
                return connection;
            }
        }
        return null;
    }

    /** Closes the idle connections to a faulty node. The connections that replace them use current addresses. */
    void closeIdle(Endpoint node) {
        dns.expire();
        NodeConnection.Route route = routeTo(node);
        for (NodeConnection connection = take(route); connection != null; connection = take(route)) {
            connection.close();
        }
    }

    /** Returns a connection whose response was read completely. */
    synchronized void release(NodeConnection connection) {
        idle.addFirst(new Idle(connection, System.nanoTime() + MAX_IDLE_NANOS));
        if (idle.size() > MAX_IDLE) {
            idle.removeLast().connection().close();
        }
        if (!evictionScheduled) {
            evictExpired();
        }
    }

    private synchronized void evictExpired() {
        long now = System.nanoTime();
        while (!idle.isEmpty() && idle.getLast().expiresAt() - now <= 0) {
            idle.removeLast().connection().close();
        }
        evictionScheduled = !idle.isEmpty();
        if (evictionScheduled) {
            threads.schedule(this::evictExpired, idle.getLast().expiresAt() - now);
        }
    }
}
