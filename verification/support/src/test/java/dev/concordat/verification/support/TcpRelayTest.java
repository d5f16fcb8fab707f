package dev.concordat.verification.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TcpRelayTest {

    private static final int TIMEOUT_MILLIS = 60_000;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final InetSocketAddress target = TcpRelay.loopback(listener.getLocalPort());
    private final URI targetUrl = URI.create("http://127.0.0.1:" + listener.getLocalPort());

    TcpRelayTest() throws IOException {
        listener.setSoTimeout(TIMEOUT_MILLIS);
    }

    @AfterEach
    void closeListener() throws IOException {
        listener.close();
    }

    @Test
    void forwardsBothDirectionsAndPassesOnAClose() throws IOException {
        try (TcpRelay relay = TcpRelay.to(targetUrl);
                Socket client = connect(relay);
                Socket server = accept()) {
            assertDelivers(client, server, "request");
            assertDelivers(server, client, "response");

            client.shutdownOutput();

            assertClosed(server);
            assertClosed(client);
        }
    }

    @Test
    void cutClosesOpenAndNewConnectionsUntilRestored() throws IOException {
        try (TcpRelay relay = TcpRelay.to(targetUrl);
                Socket client = connect(relay);
                Socket server = accept()) {
            relay.cut();

            assertClosed(client);
            assertClosed(server);
            try (Socket rejected = connect(relay)) {
                assertClosed(rejected);
            }

            relay.restore();

            try (Socket next = connect(relay);
                    Socket nextServer = accept()) {
                assertDelivers(next, nextServer, "request");
            }
        }
    }

    @Test
    void openConnectionsOutliveTheListener() throws IOException {
        try (TcpRelay relay = TcpRelay.to(targetUrl);
                Socket client = connect(relay);
                Socket server = accept()) {
            relay.stopListening();

            assertDelivers(client, server, "request");
        }
    }

    @Test
    void closesTheClientIfItsTargetIsDownAndServesTheNext() throws IOException {
        Iterator<InetSocketAddress> targets =
                List.of(TcpRelay.loopback(ClosedPort.NUMBER), target).iterator();
        try (TcpRelay relay = new TcpRelay(TcpRelay.ANY_PORT, targets::next, connection -> new TcpRelay.Hook() {});
                Socket first = connect(relay);
                Socket second = connect(relay);
                Socket server = accept()) {
            assertClosed(first);
            assertDelivers(second, server, "request");
        }
    }

    @Test
    void droppedChunkLeavesTheConnectionOpen() throws Exception {
        CountDownLatch dropped = new CountDownLatch(1);
        TcpRelay.Hook dropFirst = new TcpRelay.Hook() {
            @Override
            public boolean onRequest(byte[] chunk) {
                boolean first = dropped.getCount() == 1;
                dropped.countDown();
                return !first;
            }
        };
        try (TcpRelay relay = TcpRelay.to(target, connection -> dropFirst);
                Socket client = connect(relay);
                Socket server = accept()) {
            send(client, "x");
            assertThat(dropped.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();

            assertDelivers(client, server, "request");
        }
    }

    @Test
    void hookDeliversARequestAfterItHasDisconnectedTheClient() throws Exception {
        CountDownLatch released = new CountDownLatch(1);
        CountDownLatch finished = new CountDownLatch(1);
        try (TcpRelay relay = TcpRelay.to(target, connection -> new TcpRelay.Hook() {
                    @Override
                    public boolean onRequest(byte[] chunk) throws IOException, InterruptedException {
                        connection.disconnectClient();
                        released.await();
                        connection.sendAndAwaitClose(chunk);
                        finished.countDown();
                        return false;
                    }
                });
                Socket client = connect(relay);
                Socket server = accept()) {
            send(client, "x");
            assertClosed(client);
            assertThat(server.getInputStream().available()).isZero();

            released.countDown();

            assertThat(server.getInputStream().read()).isEqualTo('x');
            assertThat(finished.getCount()).isOne();
            send(server, "y");
            assertThat(finished.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        }
    }

    @Test
    void routesADatabaseThroughItself() {
        try (TcpRelay relay = TcpRelay.to(targetUrl)) {
            Database routed = relay.route(new Database("shop", "jdbc:postgresql://localhost:1/shop?a=b", "u", "p"));

            assertThat(routed.url()).isEqualTo("jdbc:postgresql://127.0.0.1:" + relay.port() + "/shop?a=b");
        }
    }

    private static Socket connect(TcpRelay relay) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), relay.port());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private Socket accept() throws IOException {
        Socket socket = listener.accept();
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static void assertDelivers(Socket from, Socket to, String text) throws IOException {
        send(from, text);
        assertThat(TcpRelay.text(to.getInputStream().readNBytes(text.length()))).isEqualTo(text);
    }

    private static void assertClosed(Socket socket) throws IOException {
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
}
