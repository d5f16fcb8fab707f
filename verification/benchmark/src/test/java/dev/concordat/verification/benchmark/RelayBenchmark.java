package dev.concordat.verification.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.transaction.support.TransactionTemplate;

/** Measures the delay that the outbox adds on an idle service, and how fast its relay drains a backlog into Kafka. */
class RelayBenchmark {

    private static final int MESSAGES = Integer.getInteger("benchmark.messages", 100_000);
    private static final int PER_TRANSACTION = 1_000;
    private static final int SAMPLES = 100;
    private static final String PAYLOAD = "x".repeat(200);

    private final Report report = new Report("relay");

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {
        @Bean
        KafkaTemplate<String, String> kafka(Environment environment) {
            return new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(
                    Map.of("bootstrap.servers", environment.getRequiredProperty("brokers")),
                    new StringSerializer(),
                    new StringSerializer()));
        }
    }

    private record Service(
            KafkaTemplate<String, String> kafka,
            GlobalTransactionTemplate global,
            TransactionTemplate local,
            JdbcTemplate jdbc,
            Lifecycle relay) {

        void transaction(Runnable work) {
            global.execute(transaction -> {
                local.executeWithoutResult(status -> {
                    jdbc.update("insert into orders values (1)");
                    work.run();
                });
                return true;
            });
        }

        void send(String topic, int key) {
            var unused = kafka.send(topic, "key-" + key, PAYLOAD);
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void measure() {
        EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 1, "delay", "drain");
        broker.afterPropertiesSet();
        LocalPostgres server = LocalPostgres.start();
        Database database = server.createDatabase();
        try (server;
                Coordinators coordinator = new Coordinators(1);
                ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                        .web(WebApplicationType.NONE)
                        .run(
                                "--spring.application.name=sender",
                                "--spring.config.name=none",
                                "--logging.level.root=warn",
                                "--spring.datasource.url=" + database.url(),
                                "--spring.datasource.username=" + database.user(),
                                "--spring.datasource.password=" + database.password(),
                                "--concordat.outbox.enabled=true",
                                "--concordat.coordinator.urls=" + coordinator.urls(),
                                "--brokers=" + broker.getBrokersAsString())) {
            Service service = new Service(
                    context.getBean(KafkaTemplate.class),
                    context.getBean(GlobalTransactionTemplate.class),
                    context.getBean(TransactionTemplate.class),
                    context.getBean(JdbcTemplate.class),
                    context.getBean("concordatOutboxRelays", Lifecycle.class));
            service.jdbc().execute("create table orders (n int)");
            delay(service, broker.getBrokersAsString());
            report.add(
                    "| keys | direct, pipelined | direct, each awaited | relay | heap growth while draining |\n|---|---|---|---|---|");
            for (int keys : List.of(1_000, 1)) {
                drain(service, keys);
            }
        } finally {
            broker.destroy();
        }
    }

    private void delay(Service service, String brokers) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", brokers, "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("delay", 0)));
            double[] direct = new double[2 * SAMPLES];
            double[] relayed = new double[2 * SAMPLES];
            for (int sample = 0; sample < 2 * SAMPLES; sample++) {
                direct[sample] = millisUntilReceived(consumer, () -> {
                    service.transaction(() -> {});
                    service.send("delay", 0);
                });
                relayed[sample] =
                        millisUntilReceived(consumer, () -> service.transaction(() -> service.send("delay", 0)));
            }
            report.add(
                    "Median from the start of a transaction to the consumer: %.1f ms with a direct send after the commit, %.1f ms with the outbox.%n"
                            .formatted(medianAfterWarmUp(direct), medianAfterWarmUp(relayed)));
        }
    }

    private static double millisUntilReceived(KafkaConsumer<String, String> consumer, Runnable send) {
        long start = System.nanoTime();
        send.run();
        assertThat(consumer.poll(Duration.ofMinutes(1)).count()).isOne();
        return (System.nanoTime() - start) / 1e6;
    }

    private static double medianAfterWarmUp(double[] samples) {
        return Arrays.stream(samples).skip(SAMPLES).sorted().toArray()[SAMPLES / 2];
    }

    private void drain(Service service, int keys) {
        double pipelined = rate(MESSAGES, () -> {
            IntStream.range(0, MESSAGES).forEach(number -> service.send("drain", number % keys));
            service.kafka().flush();
        });
        double awaited = rate(SAMPLES, () -> IntStream.range(0, SAMPLES)
                .forEach(number -> service.kafka().send("drain", "key", PAYLOAD).join()));
        service.relay().stop();
        for (int stored = 0; stored < MESSAGES; stored += PER_TRANSACTION) {
            service.transaction(
                    () -> IntStream.range(0, PER_TRANSACTION).forEach(number -> service.send("drain", number % keys)));
        }
        long before = liveHeap();
        long first = Objects.requireNonNull(
                service.jdbc().queryForObject("select min(id) from concordat_outbox", Long.class));
        long start = System.nanoTime();
        service.relay().start();
        awaitPublished(service, first + MESSAGES / 2);
        long pauseStart = System.nanoTime();
        long halfway = liveHeap();
        long paused = System.nanoTime() - pauseStart;
        awaitPublished(service, first + MESSAGES - 1);
        double relayed = MESSAGES * 1e9 / (System.nanoTime() - start - paused);
        report.add("| %d | %.0f/s | %.0f/s | %.0f/s | %d MB |"
                .formatted(keys, pipelined, awaited, relayed, (halfway - before) >> 20));
    }

    private static void awaitPublished(Service service, long id) {
        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(5))
                .until(() -> service.jdbc()
                        .queryForList("select id from concordat_outbox where id = ?", id)
                        .isEmpty());
    }

    private static double rate(int messages, Runnable work) {
        long start = System.nanoTime();
        work.run();
        return messages * 1e9 / (System.nanoTime() - start);
    }

    /** The collection stops the relay too, so its duration does not count towards the drain. */
    private static long liveHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
