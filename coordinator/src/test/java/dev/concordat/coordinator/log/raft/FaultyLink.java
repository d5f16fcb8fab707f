package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** A TCP relay on loopback whose connections can freeze: they stay open and deliver nothing, as to a lost machine. */
final class FaultyLink implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();
    private final int target;
    private volatile @Nullable String marker;

    FaultyLink(int target) throws IOException {
        this.target = target;
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Freezes the connections that are open now; new ones work. */
    void freezeOpenConnections() {
        connections.forEach(connection -> connection.frozen = true);
    }

    /** Freezes each connection as soon as it carries this text; null for none. */
    void freezeOn(@Nullable String text) {
        marker = text;
    }

    long closedConnections() {
        return connections.stream()
                .filter(connection -> connection.caller.isClosed())
                .count();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                relay(listener.accept());
            } catch (IOException closedOrTargetDown) {
                // The caller sees a closed connection and retries.
            }
        }
    }

    private void relay(Socket caller) throws IOException {
        try {
            Connection connection = new Connection(caller, new Socket(InetAddress.getLoopbackAddress(), target));
            connections.add(connection);
            Thread.startVirtualThread(() -> connection.copy(caller, connection.callee));
            Thread.startVirtualThread(() -> connection.copy(connection.callee, caller));
        } catch (IOException e) {
            caller.close();
            throw e;
        }
    }

    private final class Connection {
        final Socket caller;
        final Socket callee;
        volatile boolean frozen;

        Connection(Socket caller, Socket callee) {
            this.caller = caller;
            this.callee = callee;
        }

        void copy(Socket from, Socket to) {
            byte[] buffer = new byte[16_384];
            String previous = "";
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                for (int n = from.getInputStream().read(buffer);
                        n >= 0;
                        n = from.getInputStream().read(buffer)) {
                    String chunk = new String(buffer, 0, n, StandardCharsets.ISO_8859_1);
                    @Nullable String text = marker;
                    if (text != null && (previous + chunk).contains(text)) {
                        frozen = true;
                    }
                    previous = chunk;
                    if (!frozen) {
                        to.getOutputStream().write(buffer, 0, n);
                    }
                }
            } catch (IOException closed) {
                // Closed by either end.
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Connection connection : connections) {
            connection.caller.close();
        }
    }
}
