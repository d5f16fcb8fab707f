package dev.concordat.verification.chaos.crash;

import dev.concordat.verification.support.TcpRelay;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A loopback TCP proxy between a service and its database server, which can break the connection at a given message.
 * Thread-safe.
 */
final class DatabaseProxy implements AutoCloseable {

    private final AtomicReference<@Nullable Break> order = new AtomicReference<>();
    private final TcpRelay relay;

    private DatabaseProxy(int server) {
        relay = TcpRelay.to(TcpRelay.loopback(server), Interceptor::new);
    }

    /** Starts a proxy on a free port that forwards to the given port. */
    static DatabaseProxy to(int server) {
        return new DatabaseProxy(server);
    }

    /** Returns the port to which the client connects. */
    int port() {
        return relay.port();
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
        relay.stopListening();
    }

    /** Watches one connection. */
    private final class Interceptor implements TcpRelay.Hook {
        private final TcpRelay.Connection connection;
        private volatile boolean mute;
        private String tail = "";

        Interceptor(TcpRelay.Connection connection) {
            this.connection = connection;
        }

        @Override
        public boolean onRequest(byte[] chunk) throws IOException, InterruptedException {
            Break now = order.get();
            if (now != null && has(now.command, chunk) && order.compareAndSet(now, null)) {
                lose(now, chunk);
                connection.close();
                return false;
            }
            return true;
        }

        /**
         * Also matches text that is split across two reads. The server then has only the first part, an incomplete
         * message.
         */
        private boolean has(String command, byte[] chunk) {
            String seen = tail + TcpRelay.text(chunk);
            tail = seen.substring(Math.max(0, seen.length() - command.length() + 1));
            return seen.contains(command);
        }

        private void lose(Break now, byte[] chunk) throws IOException, InterruptedException {
            mute = true;
            if (now.loss == Loss.LATE) {
                connection.disconnectClient();
                now.broken.countDown();
                Break.isDown(now.through);
            }
            if (now.loss != Loss.REQUEST) {
                connection.sendAndAwaitClose(chunk);
            }
            now.broken.countDown();
            now.finished.countDown();
        }

        /** The server sends all responses to a message together, after its last statement. */
        @Override
        public boolean onResponse(byte[] chunk) {
            if (mute) {
                connection.close();
                return false;
            }
            return true;
        }
    }
}
