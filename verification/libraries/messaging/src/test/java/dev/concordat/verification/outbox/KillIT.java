package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.ColdStart;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.PostgresServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills a service that has messages in every state, of conversations and of early prepare, and starts it again. */
@Tag("slow")
class KillIT {

    private final Database database = PostgresServer.shared().createDatabase();
    private final String topic = Kafka.newTopic();
    private final Path log = Path.of("target/sender.log");

    @AutoClose
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");

    private @Nullable Process service;

    @AfterEach
    void killService() {
        if (service != null) {
            service.destroyForcibly();
        }
    }

    @Test
    void committedMessagesSurviveAndUndecidedOnesDoNot() throws Exception {
        start("127.0.0.1:" + Ports.free());
        run("unpublished");
        run("early unpublished");
        coordinator.faults().holdPhaseTwo(true);
        run("decided");
        run("early decided");
        run("undecided");
        run("early undecided");

        Objects.requireNonNull(service).destroyForcibly().waitFor();
        assertThat(Kafka.records(topic)).isEmpty();
        coordinator.faults().holdPhaseTwo(false);
        start(Kafka.BROKER.getBrokersAsString());

        await().atMost(Duration.ofMinutes(3))
                .until(() -> count("concordat_outbox") == 0
                        && count("pg_prepared_xacts where database = current_database()") == 0);
        assertThat(Kafka.records(topic))
                .extracting(record -> record.key() + " " + record.value())
                .containsExactlyInAnyOrder(
                        "local unpublished",
                        "lone unpublished",
                        "local early unpublished",
                        "lone early unpublished",
                        "local decided",
                        "lone decided",
                        "local early decided",
                        "lone early decided");
    }

    private void start(String brokers) throws IOException {
        service = new ProcessBuilder(ColdStart.java(
                        "-cp",
                        System.getProperty("java.class.path"),
                        Sender.class.getName(),
                        "--spring.autoconfigure.exclude=" + Shop.JPA,
                        "--spring.datasource.url=" + database.url(),
                        "--spring.datasource.username=" + database.user(),
                        "--spring.datasource.password=" + database.password(),
                        "--spring.kafka.bootstrap-servers=" + brokers,
                        "--spring.kafka.template.default-topic=" + topic,
                        "--spring.main.web-application-type=none",
                        "--concordat.timeout=15s",
                        // A commit does not wait long for a service or database that a test has stopped.
                        "--concordat.await-completion=1s",
                        "--concordat.coordinator.urls=" + coordinator.url()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    private void run(String command) throws IOException {
        OutputStream input = Objects.requireNonNull(service).getOutputStream();
        input.write((command + "\n").getBytes(StandardCharsets.UTF_8));
        input.flush();
        await().atMost(Duration.ofMinutes(2)).until(() -> Files.readString(log).contains("done " + command));
    }

    private int count(String rows) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("select count(*) from " + rows)) {
            result.next();
            return result.getInt(1);
        }
    }
}
