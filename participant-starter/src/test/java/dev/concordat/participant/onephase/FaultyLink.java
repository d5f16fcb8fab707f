package dev.concordat.participant.onephase;

import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A loopback proxy to a database that counts the application's round trips and can break one connection. */
final class FaultyLink implements AutoCloseable {

    /** What happens to the request that contains the marker. Its client is disconnected. */
    enum Fault {
        LOSE_REQUEST,
        LOSE_RESPONSE,
        DELAY_REQUEST
    }

    private record Trigger(String marker, Fault fault) {}

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicReference<@Nullable Trigger> trigger = new AtomicReference<>();
    private final AtomicInteger trips = new AtomicInteger();
    private final Semaphore released = new Semaphore(0);
    private final Semaphore discarded = new Semaphore(0);
    private final Database database;
    private volatile boolean blocksTombstones;

    FaultyLink(Database database) throws IOException {
        this.database = database;
        threads.execute(this::accept);
    }

    String url() {
        return database.url().replaceFirst("//[^/]+/", "//127.0.0.1:" + listener.getLocalPort() + "/");
    }

    void arm(String marker, Fault fault) {
        discarded.drainPermits();
        trigger.set(new Trigger(marker, fault));
    }

    boolean hasFired() {
        return trigger.get() == null;
    }

    void blockTombstones(boolean block) {
        blocksTombstones = block;
    }

    /** Delivers the delayed request, and returns whether the server has responded to it. */
    boolean release() throws InterruptedException {
        released.release();
        return discarded.tryAcquire(1, TimeUnit.MINUTES);
    }

    /** Returns the minimum of several runs, because the pool validates a connection that was idle. */
    int roundTrips(Runnable work) {
        int fewest = Integer.MAX_VALUE;
        for (int run = 0; run < 10; run++) {
            trips.set(0);
            work.run();
            fewest = run == 0 ? fewest : Math.min(fewest, trips.get());
        }
        return fewest;
    }

    private void accept() {
        URI target = URI.create(database.url().substring("jdbc:".length()));
        try {
            while (true) {
                Session session = new Session(listener.accept(), new Socket(target.getHost(), target.getPort()));
                threads.execute(session::forwardRequests);
                threads.execute(session::forwardResponses);
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private final class Session {
        private final Socket client;
        private final Socket server;
        private final AtomicBoolean responded = new AtomicBoolean();
        private volatile boolean discardsResponse;
        private boolean application;

        Session(Socket client, Socket server) throws IOException {
            this.client = client;
            this.server = server;
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
        }

        void forwardRequests() {
            byte[] chunk = new byte[65_536];
            try {
                while (!discardsResponse) {
                    int read = client.getInputStream().read(chunk);
                    if (read < 0 || !admit(new String(chunk, 0, read, StandardCharsets.ISO_8859_1))) {
                        server.close();
                        return;
                    }
                    server.getOutputStream().write(chunk, 0, read);
                }
            } catch (IOException | InterruptedException closed) {
                // One side has disconnected, or the test is over.
            }
        }

        private boolean admit(String request) throws IOException, InterruptedException {
            application |= request.contains("into Letter");
            if (responded.getAndSet(false) && application) {
                trips.incrementAndGet();
            }
            Trigger armed = trigger.get();
            if (armed == null || !request.contains(armed.marker())) {
                return !(blocksTombstones && request.contains("'tombstone'"));
            }
            trigger.set(null);
            discardsResponse = true;
            if (armed.fault() == Fault.DELAY_REQUEST) {
                client.close();
                released.acquire();
            }
            return armed.fault() != Fault.LOSE_REQUEST;
        }

        void forwardResponses() {
            byte[] chunk = new byte[65_536];
            try (client;
                    server) {
                InputStream in = server.getInputStream();
                for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
                    if (discardsResponse) {
                        discarded.release();
                        return;
                    }
                    responded.set(true);
                    client.getOutputStream().write(chunk, 0, read);
                }
            } catch (IOException closed) {
                // One side has disconnected.
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
