package dev.concordat.participant.internal.jdbc;

import dev.concordat.verification.support.Database;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A loopback proxy that counts round trips: one begins whenever the client sends after the server has. */
public final class RoundTripCounter implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicInteger trips = new AtomicInteger();
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private final int target;

    public RoundTripCounter(int target) throws IOException {
        this.target = target;
        start(this::accept);
    }

    public Database before(Database database) {
        String url = database.url().replaceFirst("//[^/]+/", "//127.0.0.1:" + listener.getLocalPort() + "/");
        return new Database(database.name(), url, database.user(), database.password());
    }

    public int during(Runnable work) {
        int before = trips.get();
        work.run();
        return trips.get() - before;
    }

    /** Returns what the clients have sent, with one character per byte. */
    public String sentDuring(Runnable work) {
        sent.reset();
        work.run();
        return sent.toString(StandardCharsets.ISO_8859_1);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                AtomicBoolean responded = new AtomicBoolean();
                start(() -> pump(client, server, data -> {
                    sent.writeBytes(data);
                    trips.addAndGet(responded.getAndSet(false) ? 1 : 0);
                }));
                start(() -> pump(server, client, data -> responded.set(true)));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private static void pump(Socket from, Socket to, Consumer<byte[]> onData) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] chunk = new byte[8_192];
            for (int read = from.getInputStream().read(chunk);
                    read >= 0;
                    read = from.getInputStream().read(chunk)) {
                onData.accept(Arrays.copyOf(chunk, read));
                to.getOutputStream().write(chunk, 0, read);
            }
        } catch (IOException closed) {
            // One side has disconnected.
        }
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "trip-counter");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
