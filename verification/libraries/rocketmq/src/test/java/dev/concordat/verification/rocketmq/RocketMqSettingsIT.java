package dev.concordat.verification.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.util.List;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts a service with and without the outbox for RocketMQ. */
@Tag("slow")
class RocketMqSettingsIT {

    private final Database database = PostgresServer.shared().createDatabase();

    @AutoClose
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");

    @EnableAutoConfiguration
    static class Application {}

    @Test
    void sendLeavesImmediatelyIfTheOutboxIsTurnedOff() {
        String setting = "--concordat.outbox.enabled=false";
        try (ConfigurableApplicationContext context = start(Broker.SHARED.address(), setting)) {
            RocketMQTemplate template = context.getBean(RocketMQTemplate.class);
            template.syncSend("orders", "outside");

            List<MessageExt> beforeCommit = context.getBean(GlobalTransactionTemplate.class)
                    .execute(transaction -> {
                        List.of("first", "second").forEach(body -> template.syncSend("orders", body));
                        return Broker.SHARED.receive("orders", all -> all.size() >= 3);
                    });

            assertThat(beforeCommit).hasSize(3);
        }
    }

    @Test
    void storedMessageIsPublishedAfterALazyRestart() {
        String setting = "--spring.main.lazy-initialization=true";
        try (ConfigurableApplicationContext context = start(ClosedPort.ADDRESS, setting)) {
            context.getBean(GlobalTransactionTemplate.class)
                    .execute(transaction ->
                            context.getBean(RocketMQTemplate.class).syncSend("orders", "stored"));
        }

        try (var restarted = start(Broker.SHARED.address(), setting)) {
            assertThat(Broker.bodies(Broker.SHARED.receive("orders", all -> !all.isEmpty())))
                    .containsExactly("stored");
        }
    }

    static final class FinalProducer extends DefaultMQProducer {}

    @Test
    void producerWhoseSendsCannotBeCheckedStopsTheStart() {
        String setting = "--spring.main.sources=" + FinalProducer.class.getName();

        assertThatThrownBy(() -> start(ClosedPort.ADDRESS, setting).close())
                .hasStackTraceContaining("would publish even if a global transaction aborts");
    }

    private ConfigurableApplicationContext start(String nameServer, String setting) {
        return SpringApplication.run(
                Application.class,
                setting,
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + database.user(),
                "--spring.datasource.password=" + database.password(),
                "--rocketmq.name-server=" + nameServer,
                "--concordat.coordinator.urls=" + coordinator.url());
    }
}
