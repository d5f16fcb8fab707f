package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.outbox.internal.relay.Relays;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Starts a service that has the brokers' libraries, but no template or binder. */
@Tag("slow")
class WithoutBrokerIT {

    private final Database database = PostgresServer.shared().createDatabase();

    @AutoClose
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");

    @EnableAutoConfiguration(
            excludeName = {
                Shop.JPA,
                "org.springframework.boot.rabbitmq.autoconfigure.RabbitAutoConfiguration",
                "org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration",
                "org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration",
                "org.springframework.cloud.stream.config.BindingServiceConfiguration",
                "org.springframework.cloud.stream.function.FunctionConfiguration"
            })
    static class Application {}

    @Test
    void serviceGetsNoOutboxTable() {
        try (ConfigurableApplicationContext service = SpringApplication.run(
                Application.class,
                "--spring.main.web-application-type=none",
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + database.user(),
                "--spring.datasource.password=" + database.password(),
                "--concordat.coordinator.urls=" + coordinator.url())) {
            JdbcTemplate jdbc = service.getBean(JdbcTemplate.class);
            jdbc.execute("create table note (text text)");

            service.getBean(GlobalTransactionTemplate.class)
                    .execute(transaction -> jdbc.update("insert into note values ('written')"));

            assertThat(service.getBean(Relays.class).isRunning()).isTrue();
            assertThat(jdbc.queryForList("select tablename from pg_tables", String.class))
                    .contains("concordat_fence")
                    .doesNotContain("concordat_outbox");
        }
    }
}
