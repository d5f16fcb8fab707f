package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests the detection of a real PgBouncer. Skipped if none is on the PATH. */
class PoolerIT {

    private static final String PROGRAM = "pgbouncer";

    private final Database database = PostgresServer.shared().createDatabase();
    private final int port = Ports.free();

    @TempDir
    private Path directory;

    private @Nullable Process pooler;

    @AfterEach
    void stop() throws InterruptedException {
        if (pooler != null) {
            pooler.destroy();
            assertThat(pooler.waitFor(10, TimeUnit.SECONDS)).isTrue();
        }
    }

    private String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/" + database.name();
    }

    private void start(String mode) throws IOException {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, PROGRAM))),
                PROGRAM + " is not on the PATH");
        URI server = URI.create(database.url().substring("jdbc:".length()));
        Path settings = Files.writeString(directory.resolve("pgbouncer.ini"), """
                [databases]
                %s = host=%s port=%d user=%s password=%s
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = any
                pool_mode = %s
                ignore_startup_parameters = extra_float_digits
                """.formatted(
                database.name(), server.getHost(), server.getPort(), database.user(), database.password(), port, mode));
        List<String> command = new ArrayList<>(List.of(PROGRAM, settings.toString()));
        if (System.getProperty("user.name").equals("root")) {
            // PgBouncer refuses to run as root, and reads its settings before it switches the user.
            command.addAll(1, List.of("-u", "nobody"));
        }
        pooler = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        Awaitility.await().atMost(Duration.ofSeconds(20)).ignoreExceptions().until(() -> {
            try (Connection connection = connect()) {
                return connection.isValid(5);
            }
        });
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection(url(), database.user(), database.password());
    }

    @ParameterizedTest
    @CsvSource({"session, false", "transaction, true", "statement, true"})
    void sessionsAreSharedInEveryModeExceptSessionMode(String mode, boolean shared) throws Exception {
        start(mode);

        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            ConnectionMetadata metadata = new Dialects().metadata(connection);
            assertThat(metadata.pooled()).isTrue();
            try (ResultSet row = statement.executeQuery("select pg_backend_pid()")) {
                assertThat(row.next()).isTrue();
                assertThat(metadata.backend()).isEqualTo(row.getInt(1));
            }
        }
        assertThat(SharedSessions.detect(new DriverManagerDataSource(url(), database.user(), database.password())))
                .isEqualTo(shared);
    }

    @Test
    void withoutAPoolerTheDriverKnowsTheProcess() throws Exception {
        try (Connection connection = database.connect()) {
            assertThat(new Dialects().metadata(connection).pooled()).isFalse();
        }
    }
}
