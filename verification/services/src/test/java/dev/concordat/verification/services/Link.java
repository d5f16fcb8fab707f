package dev.concordat.verification.services;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Forwards TCP connections from a free loopback port.  */
final class Link implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    private boolean broken;

    Link(String host, int port) throws IOException {
        start(() -> {
            while (!listener.isClosed()) {
                connect(listener.accept(), host, port);
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    private synchronized void connect(Socket client, String host, int port) throws IOException {
        if (broken) {
            client.close();
            return;
        }
        Socket server = new Socket(host, port);
        sockets.addAll(List.of(client, server));
        start(() -> copy(client, server));
        start(() -> copy(server, client));
    }

    private static void copy(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        }
    }

    private interface Transfer {
        void run() throws IOException;
    }

    private static void start(Transfer transfer) {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                transfer.run();
            } catch (IOException ignored) {
                // A transfer ends when one of its sockets closes.
            }
        });
    }

    @Override
    public void close() throws IOException {
        try (listener) {
            cut();
        }
    }

    /** Breaks all present and future connections. The port stays taken, so that retries reach no other server. */
    synchronized void cut() {
        broken = true;
        try {
            for (Socket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
