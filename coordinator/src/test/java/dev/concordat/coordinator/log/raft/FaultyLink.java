package dev.concordat.coordinator.log.raft;

import dev.concordat.verification.support.TcpRelay;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** A TCP relay on loopback whose connections can freeze: they stay open and deliver nothing, as to a lost machine. */
final class FaultyLink implements AutoCloseable {

    private final Queue<Freezer> connections = new ConcurrentLinkedQueue<>();
    private final TcpRelay relay;
    private volatile @Nullable String marker;

    FaultyLink(int target) {
        relay = TcpRelay.to(TcpRelay.loopback(target), connection -> {
            Freezer freezer = new Freezer(connection);
            connections.add(freezer);
            return freezer;
        });
    }

    int port() {
        return relay.port();
    }

    /** Freezes the connections that are open now; new ones work. */
    void freezeOpenConnections() {
        connections.forEach(freezer -> freezer.frozen = true);
    }

    /** Freezes each connection as soon as it carries this text; null for none. */
    void freezeOn(@Nullable String text) {
        marker = text;
    }

    long closedConnections() {
        return connections.stream()
                .filter(freezer -> freezer.connection.isClosed())
                .count();
    }

    @Override
    public void close() {
        relay.close();
    }

    private final class Freezer implements TcpRelay.Hook {
        private final TcpRelay.Connection connection;
        private volatile boolean frozen;
        private String lastRequest = "";
        private String lastResponse = "";

        Freezer(TcpRelay.Connection connection) {
            this.connection = connection;
        }

        @Override
        public boolean onRequest(byte[] chunk) {
            String previous = lastRequest;
            lastRequest = TcpRelay.text(chunk);
            return admit(previous + lastRequest);
        }

        @Override
        public boolean onResponse(byte[] chunk) {
            String previous = lastResponse;
            lastResponse = TcpRelay.text(chunk);
            return admit(previous + lastResponse);
        }

        private boolean admit(String lastTwoChunks) {
            @Nullable String text = marker;
            if (text != null && lastTwoChunks.contains(text)) {
                frozen = true;
            }
            return !frozen;
        }
    }
}
