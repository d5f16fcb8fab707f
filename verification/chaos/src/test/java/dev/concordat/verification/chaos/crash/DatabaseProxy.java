package dev.concordat.verification.chaos.crash;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A loopback TCP proxy between a service and its database server, which can break the connection at a given message.
 * Thread-safe.
 */
final class DatabaseProxy implements AutoCloseable {

    private static final int BUFFER = 1 << 16;

    private final ServerSocket listener;
    private final int server;
    private final AtomicReference<@Nullable Break> order = new AtomicReference<>();

    private DatabaseProxy(ServerSocket listener, int server) {
        this.listener = listener;
        this.server = server;
    }

    /** Starts a proxy on a free port that forwards to the given port. */
    static DatabaseProxy to(int server) {
        try {
            DatabaseProxy databaseProxy =
                    new DatabaseProxy(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), server);
            Thread.ofPlatform().daemon().name("relay").start(databaseProxy::accept);
            return databaseProxy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the port to which the client connects. */
    int port() {
        return listener.getLocalPort();
    }

    /** The fate of the intercepted message. The client's connection breaks in every case. */
    enum Loss {
        /** The server never receives the message. */
        REQUEST,
        /** The server executes the message, and its response is lost. */
        REPLY,
        /** The server receives the message only when it is released. */
        LATE
    }

    /** Intercepts the next message to the server that contains the given ASCII text. */
    Break breakAt(String command, Loss loss) {
        Break next = new Break(command, loss);
        order.set(next);
        return next;
    }

    /** One intercepted message. */
    static final class Break {
        private static final long LIMIT_SECONDS = 60;

        private final String command;
        private final Loss loss;
        private final CountDownLatch broken = new CountDownLatch(1);
        private final CountDownLatch through = new CountDownLatch(1);
        private final CountDownLatch finished = new CountDownLatch(1);

        private Break(String command, Loss loss) {
            this.command = command;
            this.loss = loss;
        }

        /** Waits until the message is intercepted. Fails otherwise, because the scenario would prove nothing. */
        void awaitBroken() {
            if (!isDown(broken)) {
                throw new AssertionError("nobody has sent: " + command);
            }
        }

        /** Releases a {@link Loss#LATE} message and waits until the server has responded. */
        void release() {
            through.countDown();
            if (!isDown(finished)) {
                throw new AssertionError("the server does not answer: " + command);
            }
        }

        private static boolean isDown(CountDownLatch latch) {
            try {
                return latch.await(LIMIT_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                Thread.ofVirtual().start(() -> forward(client));
            } catch (IOException e) {
                // The proxy was closed, or the client has already disconnected.
            }
        }
    }

    private void forward(Socket client) {
        try (client;
                Socket upstream = new Socket(listener.getInetAddress(), server)) {
            client.setTcpNoDelay(true);
            upstream.setTcpNoDelay(true);
            new ProxiedConnection(client, upstream).run();
        } catch (IOException e) {
            // One side has disconnected. Closing the other side passes that on.
        }
    }

    /** One connection. */
    private final class ProxiedConnection {
        private final Socket client;
        private final Socket upstream;
        private volatile boolean mute;
        private String tail = "";

        ProxiedConnection(Socket client, Socket upstream) {
            this.client = client;
            this.upstream = upstream;
        }

        void run() throws IOException {
            Thread responses = Thread.ofVirtual().start(this::pumpResponses);
            byte[] buffer = new byte[BUFFER];
            InputStream in = client.getInputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                Break now = order.get();
                if (now != null && has(now.command, buffer, length) && order.compareAndSet(now, null)) {
                    lose(now, buffer, length, responses);
                    return;
                }
                upstream.getOutputStream().write(buffer, 0, length);
            }
        }

        /**
         * Also matches text that is split across two reads. The server then has only the first part, an incomplete
         * message.
         */
        private boolean has(String command, byte[] buffer, int length) {
            String seen = tail + new String(buffer, 0, length, StandardCharsets.ISO_8859_1);
            tail = seen.substring(Math.max(0, seen.length() - command.length() + 1));
            return seen.contains(command);
        }

        private void lose(Break now, byte[] buffer, int length, Thread responses) throws IOException {
            mute = true;
            if (now.loss == Loss.LATE) {
                client.close();
                now.broken.countDown();
                Break.isDown(now.through);
            }
            if (now.loss != Loss.REQUEST) {
                upstream.getOutputStream().write(buffer, 0, length);
                join(responses);
            }
            now.broken.countDown();
            now.finished.countDown();
        }

        /** Forwards the responses. The server sends all responses to a message together, after its last statement. */
        private void pumpResponses() {
            byte[] buffer = new byte[BUFFER];
            try (client;
                    upstream) {
                InputStream in = upstream.getInputStream();
                for (int length = in.read(buffer); length >= 0 && !mute; length = in.read(buffer)) {
                    client.getOutputStream().write(buffer, 0, length);
                }
            } catch (IOException e) {
                // One side has disconnected. Closing the other side passes that on.
            }
        }

        private static void join(Thread thread) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
