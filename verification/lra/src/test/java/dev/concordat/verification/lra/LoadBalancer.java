package dev.concordat.verification.lra;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Forwards TCP connections to the nodes in turn, and skips nodes that are down. */
final class LoadBalancer {

    private static final System.Logger LOGGER = System.getLogger(LoadBalancer.class.getName());

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final List<Integer> ports;

    LoadBalancer(List<Integer> ports) throws IOException {
        this.ports = new ArrayList<>(ports);
        startDaemon(this::acceptAll);
    }

    int port() {
        return server.getLocalPort();
    }

    private void acceptAll() {
        try {
            while (true) {
                forward(server.accept());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void forward(Socket client) throws IOException {
        Collections.rotate(ports, 1);
        for (int port : ports) {
            try {
                Socket node = new Socket(server.getInetAddress(), port);
                startDaemon(() -> copy(client, node));
                startDaemon(() -> copy(node, client));
                return;
            } catch (IOException e) {
                LOGGER.log(System.Logger.Level.DEBUG, "A node is down", e);
            }
        }
        client.close();
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            LOGGER.log(System.Logger.Level.DEBUG, "A connection was closed", e);
        }
    }

    private static void startDaemon(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
    }
}
