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

/** Ports of the loopback address, for processes that are stopped and started again. Thread-safe. */
public final class Ports {

    /** Below those that systems give to outgoing connections, so that none of these takes one while its process is down. */
    private static final int FIRST = 15_000;

    private static final int BEYOND = 32_000;
    private static final int TRIES = 100;

    /**
     * Tests run beside each other, in other JVMs too, and a port whose process is not started yet looks free. So whoever
     * was given one holds it in UDP, which nobody uses here, until its JVM ends.
     */
    private static final Queue<DatagramSocket> GIVEN = new ConcurrentLinkedQueue<>();

    private Ports() {}

    /** A port that nobody listens on at this moment, and that nobody is given while this JVM lives. */
    public static int free() {
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, BEYOND);
            if (isFree(port) && take(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port");
    }

    private static boolean take(int port) {
        try {
            return GIVEN.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (SocketException taken) {
            return false;
        }
    }

    /** Whether nobody listens on that port at this moment. */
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
