package dev.concordat.verification.support;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;

/** Allocates loopback ports for processes that are stopped and restarted. Thread-safe. */
public final class Ports {

    /** The range lies below the ephemeral ports, so no outgoing connection takes a port while its process is down. */
    private static final int FIRST = 15_000;

    private static final int END_EXCLUSIVE = 32_000;
    private static final int TRIES = 100;

    /**
     * Reservations of the allocated ports. Tests run in parallel, also in other JVMs, and a port appears free until its
     * process starts. The allocating JVM therefore binds the same UDP port, which is otherwise unused, until it exits.
     */
    private static final Queue<DatagramSocket> RESERVATIONS = new ConcurrentLinkedQueue<>();

    private Ports() {}

    /** Returns a port that is currently unused and is not allocated again while this JVM runs. */
    public static int free() {
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, END_EXCLUSIVE);
            if (isFree(port) && reserve(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port");
    }

    private static boolean reserve(int port) {
        try {
            return RESERVATIONS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (SocketException taken) {
            return false;
        }
    }

    /** Whether no process currently listens on the port. */
    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
