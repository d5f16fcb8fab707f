package dev.concordat.verification.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * A loopback port that refuses connections, for tests that need an unreachable peer. This JVM keeps the port bound until
 * it ends, so a request to it can never reach another program.
 */
public final class ClosedPort {

    private static final Socket BOUND = bind();

    /** The port number. */
    public static final int NUMBER = BOUND.getLocalPort();

    /** The port as {@code host:port}. */
    public static final String ADDRESS = "127.0.0.1:" + NUMBER;

    /** The port as an HTTP URL without a path. */
    public static final String URL = "http://" + ADDRESS;

    private ClosedPort() {}

    private static Socket bind() {
        try {
            Socket socket = new Socket();
            socket.setReuseAddress(false);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
