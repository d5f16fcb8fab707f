package dev.concordat.verification.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.ColdStart;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import dev.concordat.verification.support.ProcessReaper;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.common.message.MessageExt;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Kills the broker and a service on Spring Boot 3.5 under load, and compares the messages with the committed rows. */
@Tag("campaign")
class RocketMqKillIT {

    private final Broker broker = Broker.SHARED;
    private final Database database = PostgresServer.shared().createDatabase();
    private final JdbcClient jdbc =
            JdbcClient.create(new DriverManagerDataSource(database.url(), database.user(), database.password()));
    private final Path log = Path.of("target/service.log");

    @AutoClose
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");

    @AutoClose
    private final ProcessReaper reaper = ProcessReaper.start();

    @Test
    void exactlyTheCommittedMessagesArriveInOrder() throws Exception {
        jdbc.sql("create table customers (name text primary key); create table orders (id serial, body text)")
                .update();
        Process service = start();
        awaitPublishing(service);

        broker.kill();
        try {
            Broker.eventually().until(() -> count("concordat_outbox where attempts > 0") > 0);
        } finally {
            broker.restart();
        }
        awaitPublishing(service);
        service.destroyForcibly().waitFor();
        start().getOutputStream().close();

        Broker.eventually()
                .until(() -> Files.readString(log).contains(LoadedService.IDLE)
                        && count("pg_prepared_xacts where database = current_database()") == 0
                        && count("concordat_outbox") == 0);
        List<String> committed = jdbc.sql("select body from orders order by id")
                .query((row, number) -> row.getString(1))
                .list();
        List<MessageExt> received =
                broker.receive("orders", all -> Set.copyOf(Broker.bodies(all)).size() >= committed.size());
        assertThat(byCustomer(Broker.bodies(received))).isEqualTo(byCustomer(committed));
        assertThat(received).extracting(MessageExt::getTags).containsOnly("placed");
        assertThat(received.stream().map(MessageExt::getMsgId).distinct()).hasSameSizeAs(committed);
        assertThat(log).content().contains("Spring Boot 3.5.");
    }

    private static Map<String, List<String>> byCustomer(List<String> bodies) {
        return bodies.stream().distinct().collect(Collectors.groupingBy(body -> body.substring(0, body.indexOf(' '))));
    }

    private void awaitPublishing(Process service) {
        ConditionFactory wait =
                Broker.eventually().failFast("The service has exited; see " + log, () -> !service.isAlive());
        wait.until(() -> count("orders") > 0);
        int before = published();
        wait.until(() -> published() > before + 50);
    }

    private int published() {
        return jdbc.sql("select count(*) - (select count(*) from concordat_outbox) from orders")
                .query(Integer.class)
                .single();
    }

    private int count(String rows) {
        return jdbc.sql("select count(*) from " + rows).query(Integer.class).single();
    }

    private Process start() throws IOException {
        Process service = new ProcessBuilder(ColdStart.java(
                        "-cp",
                        "target/test-classes" + File.pathSeparator
                                + Files.readString(Path.of("boot-3.5/target/classpath.txt"))
                                        .strip(),
                        LoadedService.class.getName(),
                        "--spring.datasource.url=" + database.url(),
                        "--spring.datasource.username=" + database.user(),
                        "--spring.datasource.password=" + database.password(),
                        "--rocketmq.name-server=" + broker.address(),
                        "--rocketmq.producer.send-message-timeout=3000",
                        "--concordat.timeout=5s",
                        "--concordat.propagation.accept-unsigned=true",
                        // A commit does not wait long for a service or database that a test has stopped.
                        "--concordat.await-completion=1s",
                        "--concordat.coordinator.urls=" + coordinator.url()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        reaper.register(service);
        return service;
    }
}
