package dev.concordat.verification.faults;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** A loopback TCP proxy in front of a database server, which can delay a statement or its response. Thread-safe. */
final class PausingProxy implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private final List<Pause> pauses = new CopyOnWriteArrayList<>();
    private final int serverPort;

    /** The messages at which a connection can pause. */
    enum Point {
        /** A local transaction begins on a pooled connection. On PostgreSQL, this is its first write. */
        BEGIN("autocommit=0|" + Purchase.FIRST_PART),
        /** The next purchase writes its second part. Further purchases pass. */
        SECOND_PART(Purchase.SECOND_PART),
        /** The server has prepared a branch, and the service has not received the response. */
        PREPARED("prepare transaction '|xa prepare '"),
        /** The service has the decision, and the server has not received it. */
        COMMIT("commit prepared '|xa commit '");

        private final Pattern request;

        Point(String request) {
            this.request = Pattern.compile(request);
        }
    }

    private record Pause(Point point, CompletableFuture<Boolean> reached, CompletableFuture<Boolean> resumed) {

        void block() {
            if (reached.complete(true) || point != Point.SECOND_PART) {
                resumed.join();
            }
        }
    }

    PausingProxy(int serverPort) throws IOException {
        this.serverPort = serverPort;
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Pauses connections at the point until {@link #resume}. The future completes when the next one has paused. */
    CompletableFuture<Boolean> pauseAt(Point point) {
        Pause pause = new Pause(point, new CompletableFuture<>(), new CompletableFuture<>());
        // The newest comes first, because an earlier one at the same point blocks.
        pauses.addFirst(pause);
        return pause.reached();
    }

    /** Delivers the delayed messages, even those whose sender has died. */
    void resume() {
        pauses.forEach(pause -> pause.resumed().complete(true));
        pauses.clear();
    }

    @Override
    public void close() throws IOException {
        resume();
        listener.close();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                Thread.startVirtualThread(() -> forward(client));
            } catch (IOException e) {
                // The proxy was closed, or the client has already disconnected.
            }
        }
    }

    private void forward(Socket client) {
        try (client;
                Socket server = new Socket(listener.getInetAddress(), serverPort)) {
            List<Pause> beforeResponse = new CopyOnWriteArrayList<>();
            Thread.startVirtualThread(() -> copy(server, client, response -> beforeResponse.forEach(Pause::block)));
            copy(client, server, request -> inspect(request, beforeResponse));
        } catch (IOException e) {
            // The server is down, which the client learns from its closed connection.
        }
    }

    private void inspect(String request, List<Pause> beforeResponse) {
        for (Pause pause : pauses) {
            if (pause.point().request.matcher(request).find()) {
                if (pause.point() == Point.PREPARED) {
                    beforeResponse.add(pause);
                } else {
                    pause.block();
                }
            }
        }
    }

    private static void copy(Socket from, Socket to, Consumer<String> beforeWrite) {
        byte[] buffer = new byte[1 << 16];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                beforeWrite.accept(new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException e) {
            // One side has disconnected, and the other is now closed too.
        }
    }
}
