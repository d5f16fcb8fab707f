package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.verification.support.TcpRelay;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Forwards each connection to a node without checking the node's health, as a Kubernetes Service does. */
final class TcpBalancer implements AutoCloseable {

    private final Set<InetSocketAddress> silent = ConcurrentHashMap.newKeySet();
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicInteger dropped = new AtomicInteger();
    private final TcpRelay relay;
    private volatile List<URI> nodes;

    TcpBalancer(URI first) {
        nodes = List.of(first);
        relay = new TcpRelay(TcpRelay.ANY_PORT, this::nextNode, connection -> new Silencer(connection.target()));
    }

    URI url() {
        return relay.url();
    }

    /** Sends new connections to these nodes in turn, starting with the first. */
    void balance(URI... others) {
        nodes = List.of(others);
        turn.set(0);
    }

    /** Discards all traffic of the node and closes no connection, as if its machine had lost power. */
    void silence(URI node) {
        silent.add(TcpRelay.addressOf(node));
    }

    /** Returns the number of connections on which traffic was discarded. */
    int droppedConnections() {
        return dropped.get();
    }

    private InetSocketAddress nextNode() {
        return TcpRelay.addressOf(nodes.get(turn.getAndIncrement() % nodes.size()));
    }

    @Override
    public void close() {
        relay.close();
    }

    private final class Silencer implements TcpRelay.Hook {
        private final InetSocketAddress node;
        private final AtomicBoolean requestDropped = new AtomicBoolean();
        private final AtomicBoolean responseDropped = new AtomicBoolean();

        Silencer(InetSocketAddress node) {
            this.node = node;
        }

        @Override
        public boolean onRequest(byte[] chunk) {
            return admit(requestDropped);
        }

        @Override
        public boolean onResponse(byte[] chunk) {
            return admit(responseDropped);
        }

        private boolean admit(AtomicBoolean counted) {
            boolean drop = silent.contains(node);
            if (drop && !counted.getAndSet(true)) {
                dropped.incrementAndGet();
            }
            return !drop;
        }
    }
}
