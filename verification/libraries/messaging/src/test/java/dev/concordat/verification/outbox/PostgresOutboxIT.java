package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@Tag("postgresql")
class PostgresOutboxIT extends OutboxCases {

    private static final Database DATABASE = PostgresServer.shared().createDatabase();

    private final List<String> committed = new ArrayList<>();

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        Shop.use(DATABASE, registry);
    }

    @Test
    @Tag("slow")
    void missingTopicHoldsUpOnlyItsOwnMessages() {
        work.both(() -> {
            kafka.send(topic + "-later", "key", "waits").join();
            send("passes");
        });

        await().atMost(TIMEOUT).until(() -> Kafka.values(topic), List.of("passes")::equals);
        String later = Kafka.create(topic + "-later", Map.of());
        assertThat(delivered()).containsExactly("passes");
        assertThat(Kafka.values(later)).containsExactly("waits");
    }

    @Test
    @Tag("slow")
    void storesTheSendsOfATransactionalTemplate(@Autowired ProducerFactory<String, String> factory) {
        KafkaTemplate<String, String> transactional = new KafkaTemplate<>(factory, Map.of("transactional.id", "shop-"));
        concordat.abortNextCommit();

        assertThatThrownBy(() ->
                        work.both(() -> transactional.send(topic, "aborted").join()))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        work.both(() -> transactional.send(topic, "committed").join());
        transactional.destroy();

        assertThat(delivered()).containsExactly("committed");
    }

    @Test
    @Tag("slow")
    void publishesInOrderAfterKafkaWasDown() {
        publishesInOrderAfterOutage(() -> List.of("1", "2", "3").forEach(this::commit));
    }

    /** The outage outlasts the producer's own retries, which end after two minutes. */
    @Test
    @Tag("campaign")
    void keepsCommittingAndLosesNothingWhileKafkaIsDownForThreeMinutes() {
        publishesInOrderAfterOutage(() -> await().pollInSameThread()
                .pollInterval(Duration.ofSeconds(5))
                .during(Duration.ofMinutes(3))
                .atMost(Duration.ofMinutes(5))
                .untilAsserted(() -> commit("message " + committed.size())));
    }

    private void commit(String value) {
        work.both(() -> send(value));
        committed.add(value);
    }

    private void publishesInOrderAfterOutage(Runnable duringOutage) {
        commit("before");
        assertThat(delivered()).containsExactly("before");
        var broker = Objects.requireNonNull(Kafka.BROKER.getCluster())
                .brokers()
                .values()
                .iterator()
                .next();

        broker.shutdown();
        broker.awaitShutdown();
        try {
            duringOutage.run();
            assertThat(rows()).isEqualTo(committed.size() - 1);
            await().atMost(TIMEOUT)
                    .until(() -> meters.get("concordat.outbox.failing").gauge().value() == 1);
        } finally {
            broker.startup();
        }

        assertThat(delivered().stream().distinct()).containsExactlyElementsOf(committed);
    }

    @Test
    @Tag("slow")
    void abortedKafkaTransactionWithholdsItsMessages(@Autowired ProducerFactory<String, String> factory) {
        KafkaTemplate<String, String> transactional =
                new KafkaTemplate<>(factory, Map.of("transactional.id", "withheld-"));
        Runnable send = () -> transactional.send(topic, "aborted").join();
        Consumer<Runnable> aborting = body -> assertThatThrownBy(() -> transactional.executeInTransaction(template -> {
                    body.run();
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");
        Runnable retrying = () -> {
            aborting.accept(send);
            transactional.executeInTransaction(
                    template -> template.send(topic, "committed").join());
        };

        work.global(retrying);
        work.both(retrying);
        assertThatThrownBy(() -> work.global(() -> aborting.accept(() -> work.local(send))))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        transactional.destroy();

        assertThat(delivered()).containsExactly("committed", "committed");
    }
}
