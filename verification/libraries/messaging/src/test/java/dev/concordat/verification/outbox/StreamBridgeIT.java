package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.outbox.internal.relay.Relays;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import dev.concordat.verification.support.Threads;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.messaging.support.MessageBuilder;

/** Sends through Spring Cloud Stream, and restarts the service before its messages are published. */
@Tag("campaign")
@ExtendWith(OutputCaptureExtension.class)
class StreamBridgeIT {

    private static final String STREAM = "--spring.cloud.stream.";
    private static final String BYTES = ".serializer=" + ByteArraySerializer.class.getName();

    private final Database database = PostgresServer.shared().createDatabase();

    @AutoClose
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");

    @Test
    void kafkaBindingsParticipate(CapturedOutput output) {
        assertKafkaBindingsParticipate(output, "kafka.bindings.orders-out-0.producer.compression-type=gzip");
    }

    @Test
    void transactionalKafkaBindingsParticipate(CapturedOutput output) {
        assertKafkaBindingsParticipate(output, "kafka.binder.transaction.transaction-id-prefix=stream-");
    }

    @Test
    void binderWithItsOwnEnvironmentParticipates(CapturedOutput output) {
        assertKafkaBindingsParticipate(output, "binders.kafka.environment.spring.kafka.client-id=own");
    }

    @Test
    void bridgeThatManyThreadsShareStillFollowsAnAbort() {
        String topic = Kafka.newTopic();
        try (ConfigurableApplicationContext service = start(
                topic,
                STREAM + "default-binder=kafka",
                STREAM + "kafka.binder.brokers=" + Kafka.BROKER.getBrokersAsString(),
                STREAM + "kafka.binder.required-acks=all",
                STREAM + "kafka.binder.producer-properties.key" + BYTES,
                STREAM + "kafka.binder.producer-properties.value" + BYTES)) {
            Shop.Work work = service.getBean(Shop.Work.class);
            StreamBridge bridge = service.getBean(StreamBridge.class);

            Threads.run(8, () -> work.both(() -> bridge.send(topic, "committed")));
            assertThatThrownBy(() -> work.both(() -> {
                        bridge.send(topic, "aborted");
                        throw new IllegalStateException("out of stock");
                    }))
                    .hasMessage("out of stock");
            work.both(() -> bridge.send(topic, "committed"));

            assertThat(BrokerCases.eventually().until(() -> Kafka.values(topic), values -> values.size() >= 9))
                    .hasSize(9)
                    .containsOnly("committed");
        }
    }

    @Test
    void rejectsAsynchronousSendsOnlyIfTheyMayBelongToATransaction() {
        String topic = Kafka.newTopic();
        try (ConfigurableApplicationContext service = start(
                topic,
                STREAM + "default-binder=kafka",
                STREAM + "kafka.binder.brokers=" + Kafka.BROKER.getBrokersAsString(),
                STREAM + "kafka.binder.producer-properties.value" + BYTES)) {
            StreamBridge bridge = service.getBean(StreamBridge.class);
            bridge.setAsync(true);

            for (String message : List.of("first", "second")) {
                assertThatThrownBy(() -> service.getBean(Shop.Work.class).both(() -> bridge.send(topic, message)))
                        .hasStackTraceContaining("would bypass the outbox");
            }
            assertThatThrownBy(CompletableFuture.supplyAsync(() -> bridge.send(topic, "without a context"))::join)
                    .hasStackTraceContaining("Rejected a message at");
            bridge.send(topic, "outside");

            assertThat(BrokerCases.eventually().until(() -> Kafka.values(topic), values -> !values.isEmpty()))
                    .containsExactly("outside");
        }
    }

    @Test
    void serviceWithoutTheTableStartsAndSendsOnlyOutsideTransactions() {
        String topic = Kafka.newTopic();
        String[] options = {
            STREAM + "default-binder=kafka", STREAM + "kafka.binder.brokers=" + Kafka.BROKER.getBrokersAsString()
        };
        Shop.migrate(database);
        try (ConfigurableApplicationContext service = start(topic, options)) {
            service.getBean(JdbcClient.class).sql("drop table concordat_outbox").update();
        }

        try (ConfigurableApplicationContext service = start(
                topic,
                options[0],
                options[1],
                STREAM + "kafka.binder.producer-properties.value" + BYTES,
                "--concordat.participant.initialize-schema=never")) {
            StreamBridge bridge = service.getBean(StreamBridge.class);
            assertThatThrownBy(() -> service.getBean(Shop.Work.class).both(() -> bridge.send(topic, "inside")))
                    .hasStackTraceContaining("need the table concordat_outbox");
            bridge.send(topic, "outside");

            assertThat(BrokerCases.eventually().until(() -> Kafka.values(topic), values -> !values.isEmpty()))
                    .containsExactly("outside");
        }
    }

    private void assertKafkaBindingsParticipate(CapturedOutput output, String option) {
        String topic = Kafka.newTopic();
        sendAndRestart(
                topic,
                () -> Kafka.values(topic),
                STREAM + "default-binder=kafka",
                STREAM + option,
                STREAM + "kafka.binder.brokers=" + Kafka.BROKER.getBrokersAsString(),
                STREAM + "kafka.binder.required-acks=all",
                STREAM + "kafka.binder.producer-properties.key" + BYTES,
                STREAM + "kafka.binder.producer-properties.value" + BYTES);

        assertThat(Kafka.records(topic))
                .allSatisfy(record -> assertThat(Kafka.header(record, "kind")).isEqualTo("order"));
        assertThat(output).doesNotContain("non-JDBC resource");
    }

    @Test
    @EnabledIfSystemProperty(named = "test.rabbitmq", matches = "true")
    void rabbitBindingsParticipate() {
        try (Rabbit broker = new Rabbit()) {
            CachingConnectionFactory factory = new CachingConnectionFactory("127.0.0.1", broker.port);
            List<String> received = new ArrayList<>();
            sendAndRestart(
                    "orders",
                    () -> {
                        Optional.ofNullable(new RabbitTemplate(factory).receive("orders.billing"))
                                .ifPresent(
                                        message -> received.add(new String(message.getBody(), StandardCharsets.UTF_8)));
                        return received;
                    },
                    STREAM + "default-binder=rabbit",
                    STREAM + "default.producer.required-groups=billing",
                    "--spring.rabbitmq.addresses=127.0.0.1:" + broker.port);
            factory.destroy();
        }
    }

    private void sendAndRestart(String destination, Callable<List<String>> received, String... options) {
        try (ConfigurableApplicationContext service = start(destination, options)) {
            Shop.Work work = service.getBean(Shop.Work.class);
            StreamBridge bridge = service.getBean(StreamBridge.class);
            Consumer<String> send = text -> List.of("orders-out-0", destination)
                    .forEach(binding -> bridge.send(
                            binding,
                            MessageBuilder.withPayload(text)
                                    .setHeader("kind", "order")
                                    .build()));

            assertThatThrownBy(() -> work.global(() -> {
                        work.local(() -> send.accept("aborted"));
                        send.accept("aborted");
                        throw new IllegalStateException("out of stock");
                    }))
                    .hasMessage("out of stock");
            work.both(() -> send.accept("1"));
            BrokerCases.eventually().until(received, List.of("1", "1")::equals);
            service.getBean(Relays.class).stop();
            work.both(() -> send.accept("3"));
            send.accept("2");
            BrokerCases.eventually().until(received, List.of("1", "1", "2", "2")::equals);
        }

        try (ConfigurableApplicationContext restarted = start(destination, options)) {
            BrokerCases.eventually().until(() -> restarted.getBean(Relays.class).published() == 2);
            BrokerCases.eventually().until(received, List.of("1", "1", "2", "2", "3", "3")::equals);
        }
    }

    private ConfigurableApplicationContext start(String destination, String... options) {
        return new SpringApplicationBuilder(Shop.class)
                .run(Stream.concat(
                                Stream.of(options),
                                Stream.of(
                                        STREAM + "bindings.orders-out-0.destination=" + destination,
                                        "--spring.autoconfigure.exclude=" + Shop.JPA,
                                        "--spring.main.web-application-type=none",
                                        "--spring.datasource.url=" + database.url(),
                                        "--spring.datasource.username=" + database.user(),
                                        "--spring.datasource.password=" + database.password(),
                                        "--concordat.coordinator.urls=" + coordinator.url()))
                        .toArray(String[]::new));
    }
}
