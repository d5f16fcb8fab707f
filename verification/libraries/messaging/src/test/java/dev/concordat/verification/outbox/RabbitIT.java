package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.outbox.OutboxHeaders;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.amqp.core.AmqpAdmin;
import org.springframework.amqp.core.FanoutExchange;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@EnabledIfSystemProperty(named = "test.rabbitmq", matches = "true")
@SpringBootTest(
        properties = {
            "spring.rabbitmq.template.mandatory=true",
            "spring.rabbitmq.publisher-confirm-type=correlated",
            "spring.rabbitmq.template.receive-timeout=60s"
        })
@ConcordatTest
@DirtiesContext
class RabbitIT {

    private static final Database DATABASE = PostgresServer.shared().createDatabase();

    @AutoClose
    private static final Rabbit BROKER = new Rabbit();

    private final String queue = "q-" + UUID.randomUUID();

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private Shop.Work work;

    @Autowired
    private RabbitTemplate rabbit;

    @Autowired
    private AmqpAdmin admin;

    @Autowired
    private JdbcClient jdbc;

    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
        Shop.use(DATABASE, registry);
        registry.add("spring.rabbitmq.addresses", () -> "127.0.0.1:" + BROKER.port);
    }

    @BeforeEach
    void declareQueue() {
        admin.declareQueue(new Queue(queue));
    }

    @Test
    void publishesOnlyCommittedMessagesWithTheirProperties() {
        concordat.abortNextCommit();
        assertThatThrownBy(() -> work.both(() -> rabbit.convertAndSend(queue, "aborted")))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        work.both(() -> rabbit.convertAndSend("", queue, "committed", message -> {
            message.getMessageProperties().setHeader("amount", 7L);
            message.getMessageProperties().setCorrelationId("order-1");
            return message;
        }));

        Message received = Objects.requireNonNull(rabbit.receive(queue));
        assertThat(received.getBody()).asString().isEqualTo("committed");
        assertThat(received.getMessageProperties().getCorrelationId()).isEqualTo("order-1");
        assertThat(received.getMessageProperties().getHeaders())
                .containsEntry("amount", 7L)
                .containsEntry("traceparent", Shop.TRACE)
                .containsEntry(
                        OutboxHeaders.MESSAGE_ID,
                        received.getMessageProperties().getMessageId());
    }

    @Test
    void undeliverableMessagesHoldUpOnlyTheirKeys() {
        work.both(() -> {
            rabbit.convertAndSend(queue, "1");
            rabbit.convertAndSend(queue + "-exchange", "key", "no exchange");

            rabbit.convertAndSend(queue, "2");
        });

        assertThat(rabbit.receiveAndConvert(queue)).isEqualTo("1");
        assertThat(rabbit.receiveAndConvert(queue)).isEqualTo("2");
        await().untilAsserted(
                        () -> assertThat(errors()).singleElement().asString().contains("NOT_FOUND"));

        admin.declareExchange(new FanoutExchange(queue + "-exchange"));
        await().atMost(OutboxCases.TIMEOUT).until(() -> errors().isEmpty());
    }

    @Test
    void commitsWhileTheBrokerIsDownAndPublishesLater() throws IOException {
        BROKER.kill();
        try {
            List.of("1", "2").forEach(text -> work.both(() -> rabbit.convertAndSend(queue, text)));
            await().atMost(OutboxCases.TIMEOUT).until(() -> !errors().isEmpty());
        } finally {
            BROKER.start();
        }
        declareQueue();

        assertThat(rabbit.receiveAndConvert(queue)).isEqualTo("1");
        assertThat(rabbit.receiveAndConvert(queue)).isEqualTo("2");
    }

    private List<@Nullable String> errors() {
        return jdbc.sql("select last_error from concordat_outbox where last_error is not null order by id")
                .query(String.class)
                .list();
    }
}
