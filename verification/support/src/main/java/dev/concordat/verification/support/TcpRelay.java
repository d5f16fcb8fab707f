package dev.concordat.verification.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Forwards TCP connections on loopback, so that a test can observe, delay, drop or break the traffic. Thread-safe.
 *
 * <p>When either side closes a connection, the relay closes the other side; there is no half-close. If the target
 * refuses a connection, the relay closes the client's. Both sockets have {@code TCP_NODELAY}.
 */
public final class TcpRelay implements AutoCloseable {

    /** Any free port on loopback. */
    public static final InetSocketAddress ANY_PORT = loopback(0);

    private static final long ACCEPTOR_EXIT_MILLIS = 2_000;
    private static final int BACKLOG = 100;
    private static final int MAX_CHUNK = 65_536;

    private final ServerSocket listener;
    private final Supplier<InetSocketAddress> targets;
    private final Function<Connection, Hook> hooks;
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private final Thread acceptor;
    private boolean cut;

    /**
     * Receives the traffic of one connection before it is forwarded. A chunk is the result of one read, so it may hold
     * part of a message, or several. Each direction has its own thread, and a method that blocks delays only that
     * direction. An exception closes the connection.
     */
    public interface Hook {

        /** Returns whether to forward these bytes to the server. */
        default boolean onRequest(byte[] chunk) throws IOException, InterruptedException {
            return true;
        }

        /** Returns whether to forward these bytes to the client. */
        default boolean onResponse(byte[] chunk) throws IOException, InterruptedException {
            return true;
        }
    }

    /**
     * Starts a relay.
     *
     * @param targets called once per connection, in the order of arrival
     * @param hooks called once per connection, after the target has accepted it
     */
    public TcpRelay(InetSocketAddress address, Supplier<InetSocketAddress> targets, Function<Connection, Hook> hooks) {
        this.targets = targets;
        this.hooks = hooks;
        try {
            this.listener = new ServerSocket(address.getPort(), BACKLOG, address.getAddress());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + address, e);
        }
        this.acceptor = startDaemon(this::acceptAll);
    }

    /** Starts a relay without hooks from a free port to the URL's host and port. */
    public static TcpRelay to(URI target) {
        return to(addressOf(target), connection -> new Hook() {});
    }

    /** Starts a relay from a free port to the target. */
    public static TcpRelay to(InetSocketAddress target, Function<Connection, Hook> hooks) {
        return new TcpRelay(ANY_PORT, () -> target, hooks);
    }

    public static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    public static InetSocketAddress addressOf(URI url) {
        return new InetSocketAddress(url.getHost(), url.getPort());
    }

    /** Returns the bytes with one character each, so that a hook can search a binary protocol for text. */
    public static String text(byte[] chunk) {
        return new String(chunk, StandardCharsets.ISO_8859_1);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Returns the relay's address as an HTTP URL without a path. */
    public URI url() {
        return URI.create("http://" + listener.getInetAddress().getHostAddress() + ":" + port());
    }

    /** Returns the database with this relay as its server. */
    public Database route(Database database) {
        String url = database.url().replaceFirst("//[^/]+/", "//" + url().getAuthority() + "/");
        return new Database(database.name(), url, database.user(), database.password());
    }

    /**
     * Closes all connections, and new ones until {@link #restore}. The port stays bound, so that retries reach no other
     * server.
     */
    public synchronized void cut() {
        cut = true;
        open.forEach(Connection::close);
    }

    public synchronized void restore() {
        cut = false;
    }

    /** Releases the port. Open connections keep working until one of their sides closes them. */
    public void stopListening() {
        try {
            listener.close();
            // The kernel accepts connections until the blocked call has returned.
            acceptor.join(ACCEPTOR_EXIT_MILLIS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Releases the port and closes all connections. */
    @Override
    public void close() {
        stopListening();
        cut();
    }

    private void acceptAll() {
        while (!listener.isClosed()) {
            try {
                admit(listener.accept());
            } catch (IOException closed) {
                // The relay was closed, or the client has already disconnected.
            }
        }
    }

    private synchronized void admit(Socket client) throws IOException {
        if (cut) {
            client.close();
            return;
        }
        Connection connection = new Connection(client, targets.get());
        open.add(connection);
        startDaemon(connection::run);
    }

    private static Thread startDaemon(Runnable task) {
        Thread thread = new Thread(task, "tcp-relay");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private interface Filter {
        boolean test(byte[] chunk) throws IOException, InterruptedException;
    }

    /** A client's connection to the relay, and the relay's to the server. */
    public final class Connection {

        private final Socket client;
        private final Socket server = new Socket();
        private final InetSocketAddress target;
        private final CountDownLatch closed = new CountDownLatch(1);

        private Connection(Socket client, InetSocketAddress target) {
            this.client = client;
            this.target = target;
        }

        public InetSocketAddress target() {
            return target;
        }

        /** Closes only the client's side. The server's stays open while {@link Hook#onRequest} is running. */
        public void disconnectClient() throws IOException {
            client.close();
        }

        /** Sends the bytes to the server, and waits until the connection is closed. */
        public void sendAndAwaitClose(byte[] chunk) throws IOException, InterruptedException {
            server.getOutputStream().write(chunk);
            closed.await();
        }

        /** Whether the client's side is closed. */
        public boolean isClosed() {
            return client.isClosed();
        }

        /** Closes both sides. */
        public void close() {
            try (client;
                    server) {
                open.remove(this);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                closed.countDown();
            }
        }

        private void run() {
            try {
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                server.connect(target);
            } catch (IOException targetDown) {
                close();
                return;
            }
            Hook hook = hooks.apply(this);
            startDaemon(() -> copy(server, client, hook::onResponse));
            copy(client, server, hook::onRequest);
        }

        private void copy(Socket from, Socket to, Filter filter) {
            byte[] buffer = new byte[MAX_CHUNK];
            try {
                for (int length = from.getInputStream().read(buffer);
                        length >= 0;
                        length = from.getInputStream().read(buffer)) {
                    byte[] chunk = Arrays.copyOf(buffer, length);
                    if (filter.test(chunk)) {
                        to.getOutputStream().write(chunk);
                    }
                }
            } catch (IOException | InterruptedException ended) {
                // One side has disconnected. Closing the other side passes that on.
            } finally {
                close();
            }
        }
    }
}
