package dev.concordat.coordinator.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the pools against a server that records passwords, because the test databases check none. */
@Timeout(120)
class HistoryDataSourcesTest {

    private static final byte[] PASSWORD_REQUEST = {'R', 0, 0, 0, 8, 0, 0, 0, 3};

    @Test
    void newConnectionsSendTheCurrentPassword() throws IOException {
        AtomicReference<String> password = new AtomicReference<>("first");
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                HikariDataSource pool = open(server, password)) {
            Thread client = Thread.ofVirtual().start(() -> connectUntilInterrupted(pool));
            try {
                assertThat(receivePassword(server)).isEqualTo("first");

                password.set("second");

                await().atMost(Duration.ofSeconds(60))
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> receivePassword(server).equals("second"));
            } finally {
                client.interrupt();
            }
        }
    }

    private static HikariDataSource open(ServerSocket server, AtomicReference<String> password) {
        String url = "jdbc:postgresql://127.0.0.1:" + server.getLocalPort() + "/history?sslmode=disable";
        return HistoryDataSources.open(
                "test", 1, new HistorySettings("c", url, "ann", password::get, Duration.ofDays(1), Path.of("unused")));
    }

    private static void connectUntilInterrupted(HikariDataSource pool) {
        while (!Thread.currentThread().isInterrupted() && !pool.isClosed()) {
            try {
                pool.getConnection().close();
            } catch (SQLException expected) {
                // The server completes no login.
            }
        }
    }

    private static String receivePassword(ServerSocket server) throws IOException {
        try (Socket socket = server.accept()) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(in.readInt() - 4L);
            socket.getOutputStream().write(PASSWORD_REQUEST);
            in.skipNBytes(1);
            return new String(in.readNBytes(in.readInt() - 5), UTF_8);
        }
    }
}
