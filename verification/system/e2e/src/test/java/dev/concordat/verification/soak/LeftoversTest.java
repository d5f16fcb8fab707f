package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.verification.stack.Leftovers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.NeedsLocalMySql;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class LeftoversTest {

    @Test
    void findsOpenAndPreparedTransactionsOnPostgres() throws SQLException {
        try (LocalPostgres server = LocalPostgres.start()) {
            verify(
                    server.admin(),
                    server.createDatabase(),
                    "begin",
                    List.of("prepare transaction 'x'"),
                    "commit prepared 'x'");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "open 0.0, waiting 0.0, 0",
        "open 10.0, waiting 0.0, 1",
        "open 0.0, waiting 1.0, 1",
        "renamed 0.0, waiting 0.0, 1"
    })
    void requiresBothAdmissionGaugesToBeZero(String first, String second, int expected) throws IOException {
        HttpServer instance = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        instance.createContext("/actuator/prometheus", exchange -> {
            try (exchange) {
                String metrics = "concordat_conversations_%s\nconcordat_conversations_%s\n".formatted(first, second);
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(metrics.getBytes(StandardCharsets.UTF_8));
            }
        });
        instance.start();
        try {
            URI url = URI.create("http://127.0.0.1:" + instance.getAddress().getPort());

            assertThat(new Leftovers(List.of(), List.of(url)).find()).hasSize(expected);
        } finally {
            instance.stop(0);
        }
    }

    @Test
    @NeedsLocalMySql
    void findsOpenAndPreparedTransactionsOnMariaDb() throws SQLException {
        try (LocalMySql server = LocalMySql.start()) {
            verify(
                    server.admin(),
                    server.createDatabase(),
                    "xa start 'x'",
                    List.of("xa end 'x'", "xa prepare 'x'"),
                    "xa commit 'x'");
        }
    }

    private static void verify(Database admin, Database database, String begin, List<String> prepare, String commit)
            throws SQLException {
        Leftovers leftovers = new Leftovers(List.of(admin), List.of());
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("create table t (n int)");
            statement.execute(begin);
            statement.execute("insert into t values (1)");
            assertThat(leftovers.find()).singleElement().asString().startsWith("a session is left in a transaction");

            for (String sql : prepare) {
                statement.execute(sql);
            }
            assertThat(leftovers.find()).contains("a branch is left prepared: x");

            statement.execute(commit);
            // InnoDB refreshes its list of transactions only if it was not read for 100 ms.
            await().pollInterval(Duration.ofMillis(200)).until(leftovers::find, List::isEmpty);
        }
    }
}
