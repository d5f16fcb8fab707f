package dev.concordat.verification.outbox;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.TcpRelay;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.kafka.core.KafkaTemplate;

/** Tests the outbox after the traffic of all its database connections is dropped, as after the loss of a host. */
@Tag("slow")
class LostConnectionsIT {

    private final Set<TcpRelay.Connection> connections = ConcurrentHashMap.newKeySet();
    private volatile Set<TcpRelay.Connection> dropped = Set.of();

    @Test
    void publishingResumesOverNewConnections() throws SQLException {
        String topic = Kafka.newTopic();
        try (LocalPostgres server = LocalPostgres.start();
                InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");
                TcpRelay relay = TcpRelay.to(TcpRelay.loopback(server.port()), this::hook);
                ConfigurableApplicationContext service = start(relay.route(server.createDatabase()), coordinator)) {
            Shop.Work work = service.getBean(Shop.Work.class);
            @SuppressWarnings("unchecked")
            KafkaTemplate<String, String> kafka = service.getBean(KafkaTemplate.class);
            work.both(() -> kafka.send(topic, "before").join());
            BrokerCases.eventually().until(() -> Kafka.values(topic), List.of("before")::equals);

            dropped = Set.copyOf(connections);
            // The application's own statements have no timeout.
            service.getBean(DataSource.class)
                    .unwrap(HikariDataSource.class)
                    .getHikariPoolMXBean()
                    .softEvictConnections();

            BrokerCases.eventually()
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> work.both(() -> kafka.send(topic, "after").join()));
            BrokerCases.eventually().until(() -> Kafka.values(topic).contains("after"));
        }
    }

    private TcpRelay.Hook hook(TcpRelay.Connection connection) {
        connections.add(connection);
        return new TcpRelay.Hook() {
            @Override
            public boolean onRequest(byte[] chunk) {
                return !dropped.contains(connection);
            }
        };
    }

    /** The short interval makes the relay reuse its connection before the pool would validate it. */
    private static ConfigurableApplicationContext start(Database database, InMemoryCoordinator coordinator) {
        return new SpringApplicationBuilder(Shop.class)
                .run(
                        "--spring.autoconfigure.exclude=" + Shop.JPA,
                        "--spring.main.web-application-type=none",
                        "--spring.datasource.url=" + database.url(),
                        "--spring.datasource.username=" + database.user(),
                        "--spring.datasource.password=" + database.password(),
                        "--spring.datasource.hikari.minimum-idle=0",
                        "--spring.kafka.bootstrap-servers=" + Kafka.BROKER.getBrokersAsString(),
                        "--concordat.outbox.poll-interval=200ms",
                        "--concordat.coordinator.urls=" + coordinator.url());
    }
}
