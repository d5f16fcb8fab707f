package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.outbox.OutboxHeaders;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.TurnFailure;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.persistence.EntityManager;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The behaviour of the outbox on every database, shown with Kafka. */
@SpringBootTest
@ConcordatTest
@Import(OutboxCases.Seats.class)
abstract class OutboxCases {

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    final String topic = Kafka.newTopic();

    @Autowired
    ConcordatTester concordat;

    @Autowired
    Shop.Work work;

    @Autowired
    KafkaTemplate<String, String> kafka;

    @Autowired
    JdbcClient jdbc;

    @Autowired
    MeterRegistry meters;

    @DynamicPropertySource
    static void broker(DynamicPropertyRegistry registry) {
        registry.add("spring.kafka.bootstrap-servers", Kafka.BROKER::getBrokersAsString);
    }

    static class Seats {
        private final KafkaTemplate<String, String> kafka;

        Seats(KafkaTemplate<String, String> kafka) {
            this.kafka = kafka;
        }

        @TccBranch(name = "reserve", cancel = "release")
        @Transactional
        public void reserve(String topic, String seat) {
            kafka.send(topic, "key", seat).join();
            if (seat.equals("taken")) {
                throw new IllegalStateException("the seat is taken");
            }
        }

        public void release(String topic, String seat) {}
    }

    void send(String value) {
        kafka.send(topic, "key", value).join();
    }

    /** Returns the topic's content once the outbox is empty. */
    List<String> delivered() {
        await().atMost(TIMEOUT).until(() -> rows() == 0);
        return Kafka.values(topic);
    }

    int rows() {
        return jdbc.sql("select count(*) from concordat_outbox")
                .query(Integer.class)
                .single();
    }

    @Test
    void publishesAfterTheCommitWithIdHeadersAndTrace() {
        ProducerRecord<String, String> sent =
                new ProducerRecord<>(topic, 0, System.currentTimeMillis() - 5_000, "key", "ordered \u0000 ü");
        sent.headers().add("type", "order".getBytes(StandardCharsets.UTF_8));
        concordat.holdPhaseTwo();

        work.both(() -> kafka.send(sent).join());
        assertThat(Kafka.records(topic)).isEmpty();
        concordat.releasePhaseTwo();

        assertThat(delivered()).containsExactly(sent.value());
        ConsumerRecord<String, String> received = Kafka.records(topic).get(0);
        assertThat(received.key()).isEqualTo("key");
        assertThat(received.timestamp()).isEqualTo(sent.timestamp());
        assertThat(Kafka.header(received, "type")).isEqualTo("order");
        assertThat(Kafka.header(received, "traceparent")).isEqualTo(Shop.TRACE);
        assertThat(Kafka.header(received, OutboxHeaders.MESSAGE_ID))
                .isEqualTo(concordat.transactions().get(0).transaction() + ":0:1")
                .isEqualTo(concordat.publishedMessages().get(0).id());
    }

    @Test
    void publishesNothingOfAnAbortedTransaction(@Autowired Seats seats) {
        concordat.abortNextCommit();

        assertThatThrownBy(() -> work.global(() -> {
                    send("without a local transaction");
                    work.local(() -> send("in a branch"));
                    work.readOnly(() -> send("in a read-only transaction"));
                    seats.reserve(topic, "in a try");
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(delivered()).isEmpty();
        assertThat(concordat.cancelledBranches()).containsExactly("reserve");
    }

    @Test
    void holdsTheMessagesOfATryUntilTheCommit(@Autowired Seats seats) {
        work.global(() -> {
            seats.reserve(topic, "1A");
            assertThatThrownBy(() -> GlobalTransactionContext.toleratingRollback(() -> {
                        seats.reserve(topic, "taken");
                        return "";
                    }))
                    .hasMessageContaining("taken");
            // The relay has passed the held row once it has published a later one.
            CompletableFuture.runAsync(GlobalTransactionContext.outside(() -> work.both(() -> send("later"))))
                    .join();
            await().atMost(TIMEOUT).pollInSameThread().until(() -> Kafka.values(topic), List.of("later")::equals);
        });

        assertThat(delivered()).containsExactly("later", "1A");
    }

    @Test
    void publishesTheMessagesOfALongSagaOnlyIfItCommits(
            @Autowired Seats seats, @Autowired GlobalTransactionTemplate template) {
        GlobalTransactionOptions options =
                GlobalTransactionOptions.DEFAULTS.withSaga().withTimeout(Duration.ofDays(30));
        Function<String, GlobalTransactionOptions> suspended =
                seat -> options.withResume(template.execute(options, saga -> {
                    seats.reserve(topic, seat);
                    send("after " + seat);
                    return Objects.requireNonNull(saga).suspend();
                }));

        template.execute(suspended.apply("1A"), saga -> true);
        concordat.abortNextCommit();
        assertThatThrownBy(() -> template.execute(suspended.apply("1B"), saga -> true))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(delivered()).containsExactlyInAnyOrder("1A", "after 1A");
    }

    @Test
    void dropsTheMessagesOfAFailedTurn(@Autowired Seats seats, @Autowired GlobalTransactionTemplate template) {
        GlobalTransactionOptions options =
                GlobalTransactionOptions.DEFAULTS.withSaga().withTimeout(Duration.ofDays(1));
        GlobalTransactionOptions turn = options.withOnFailure(TurnFailure.SUSPEND)
                .withResume(template.execute(options, saga -> {
                    send("requested");
                    return Objects.requireNonNull(saga).suspend();
                }));

        assertThatThrownBy(() -> template.execute(turn, saga -> {
                    seats.reserve(topic, "1A");
                    send("failed");
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");
        template.execute(turn, saga -> {
            send("approved");
            return true;
        });

        assertThat(delivered()).containsExactlyInAnyOrder("requested", "approved");
    }

    @Test
    void requestsOfOneSagaSendMessagesWithDistinctIds(@Autowired GlobalTransactionTemplate template) {
        GlobalTransactionOptions options =
                GlobalTransactionOptions.DEFAULTS.withSaga().withTimeout(Duration.ofDays(1));
        for (String value : List.of("requested", "approved", "paid")) {
            options = options.withResume(template.execute(options, saga -> {
                send(value);
                return Objects.requireNonNull(saga).suspend();
            }));
        }
        template.execute(options, saga -> true);

        assertThat(delivered()).containsExactlyInAnyOrder("requested", "approved", "paid");
        assertThat(Kafka.records(topic))
                .map(record -> Kafka.header(record, OutboxHeaders.MESSAGE_ID))
                .doesNotHaveDuplicates();
    }

    @Test
    void keepsTheOrderOfSendsWithoutALocalTransaction() {
        List<String> values =
                IntStream.range(0, 100).mapToObj(Integer::toString).toList();

        work.global(() -> values.forEach(this::send));

        assertThat(delivered()).isEqualTo(values);
    }

    @Test
    void sendsDirectlyOutsideGlobalTransactions() {
        work.local(() -> assertThat(
                        kafka.send(topic, "plain").join().getRecordMetadata().hasOffset())
                .isTrue());

        assertThat(Kafka.values(topic)).containsExactly("plain");
    }

    @Test
    void storesSendsOfCommitCallbacks() {
        work.both(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                send("before the commit");
            }
        }));

        assertThat(delivered()).containsExactly("before the commit");
    }

    /** The send precedes the update that takes the lock, which JPA defers further. */
    @Test
    void followsTheCommitOrderOfTransactionsThatLockARow(@Autowired EntityManager entities) {
        work.local(() -> {
            Counter counter = new Counter();
            counter.name = topic;
            entities.persist(counter);
        });
        CountDownLatch sent = new CountDownLatch(1);
        CompletableFuture<String> secondCommitted = new CompletableFuture<>();
        CompletableFuture<Void> slow = CompletableFuture.runAsync(
                () -> work.both(() -> {
                    send("commits last");
                    sent.countDown();
                    secondCommitted.join();
                    entities.find(Counter.class, topic).total = 2;
                }),
                Thread::startVirtualThread);
        await().until(() -> sent.getCount() == 0);

        work.both(() -> {
            send("commits first");
            entities.find(Counter.class, topic).total = 1;
        });
        secondCommitted.complete("");
        slow.join();

        assertThat(delivered()).containsExactly("commits first", "commits last");
    }

    @Test
    void preparedMessageDoesNotHoldUpOthers() {
        work.global(() -> {
            work.local(() -> send("lower id"));
            CompletableFuture.runAsync(GlobalTransactionContext.outside(() -> work.both(() -> send("higher id"))))
                    .join();
            await().atMost(TIMEOUT).pollInSameThread().until(() -> Kafka.values(topic), List.of("higher id")::equals);
        });

        assertThat(delivered()).containsExactly("higher id", "lower id");
    }

    @Test
    void undeliverableMessageHoldsUpOnlyItsKey() {
        String small = Kafka.create(topic + "-small", Map.of("max.message.bytes", "2000"));
        work.both(() -> {
            kafka.send(small, "a", "a1").join();
            kafka.send(small, "a", "x".repeat(20_000)).join();
            kafka.send(small, "a", "a3").join();
            kafka.send(small, "b", "b1").join();
        });
        work.both(() -> kafka.send(small, "b", "b2").join());

        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(Kafka.values(small)).containsExactlyInAnyOrder("a1", "b1", "b2");
            assertThat(meters.get("concordat.outbox.backlog").gauge().value()).isEqualTo(2);
            assertThat(meters.get("concordat.outbox.failing").gauge().value()).isOne();
        });
        assertThat(meters.get("concordat.outbox.backlog.age").gauge().value()).isBetween(0.001, 600.0);
        assertThat(jdbc.sql("select last_error from concordat_outbox where last_error is not null")
                        .query(String.class)
                        .single())
                .contains("RecordTooLarge");

        jdbc.sql("delete from concordat_outbox where last_error is not null").update();
        await().atMost(TIMEOUT).until(() -> Kafka.values(small).contains("a3"));
    }

    @Test
    void rejectsAMessageAboveTheSizeLimitAtTheSend() {
        assertThatThrownBy(() -> work.both(() -> assertThatThrownBy(() -> send("x".repeat(1024 * 1024)))
                        .hasStackTraceContaining("concordat.outbox.max-message-size")))
                .as("a refusal that is caught still aborts")
                .isInstanceOf(GlobalTransactionAbortedException.class);
        work.both(() -> send("x".repeat(900_000)));

        assertThat(delivered()).singleElement().asString().hasSize(900_000);
    }

    @Test
    void usesTheSerializersOfATemplateThatOverridesThem(@Autowired ProducerFactory<String, byte[]> factory) {
        KafkaTemplate<String, byte[]> bytes =
                new KafkaTemplate<>(factory, Map.of("value.serializer", ByteArraySerializer.class));

        work.both(() -> {
            assertThat(bytes.send(topic, "raw".getBytes(StandardCharsets.UTF_8))
                            .join()
                            .getRecordMetadata()
                            .hasOffset())
                    .isFalse();
        });
        bytes.destroy();

        assertThat(delivered()).containsExactly("raw");
    }
}
