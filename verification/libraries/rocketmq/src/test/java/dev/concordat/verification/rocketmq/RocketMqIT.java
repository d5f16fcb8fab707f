package dev.concordat.verification.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.outbox.OutboxHeaders;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import dev.concordat.verification.support.Threads;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessagingException;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.support.TransactionTemplate;

/** Sends through templates to a real broker. */
@SpringBootTest(classes = Orders.class)
@ConcordatTest
@DirtiesContext
@ExtendWith(OutputCaptureExtension.class)
@Tag("campaign")
class RocketMqIT {

    private final Broker broker = Broker.SHARED;

    @Autowired
    ApplicationContext context;

    @Autowired
    RocketMQTemplate rocketMQTemplate;

    @Autowired
    GlobalTransactionTemplate global;

    @Autowired
    TransactionTemplate local;

    @Autowired
    ConcordatTester concordat;

    @Autowired
    JdbcClient jdbc;

    @DynamicPropertySource
    static void servers(DynamicPropertyRegistry registry) {
        Database database = PostgresServer.shared().createDatabase();
        registry.add("spring.datasource.url", database::url);
        registry.add("spring.datasource.username", database::user);
        registry.add("spring.datasource.password", database::password);
        registry.add("rocketmq.name-server", Broker.SHARED::address);
    }

    @Test
    void everyKindOfSendFollowsTheOutcomeAndArrivesLikeADirectOne() {
        sendEveryKind();
        List<MessageExt> direct = receive(16);
        assertThat(direct).allMatch(message -> message.getProperty(OutboxHeaders.MESSAGE_ID) == null);

        abort(this::sendEveryKind);
        commit(this::sendEveryKind);

        assertThat(concordat.publishedMessages()).hasSize(16);
        List<MessageExt> stored = receive(16);
        assertThat(stored)
                .map(RocketMqIT::describe)
                .containsExactlyInAnyOrderElementsOf(
                        direct.stream().map(RocketMqIT::describe).toList());
        assertThat(stored)
                .map(message -> message.getProperty(OutboxHeaders.MESSAGE_ID))
                .doesNotContainNull()
                .doesNotHaveDuplicates();
    }

    private void sendEveryKind() {
        RocketMQTemplate rocket = rocketMQTemplate;
        rocket.convertAndSend("orders", List.of("book", "pen"));
        rocket.syncSend("orders:placed", message("compressed".repeat(1_000)));
        rocket.syncSend("orders:placed", List.of(message("batch 1"), message("batch 2")));
        rocket.asyncSend("orders", message("async"), new Callback());
        rocket.asyncSend("orders", List.of(message("async batch")), new Callback());
        rocket.sendOneWay("orders", message("one way"));
        rocket.syncSendOrderly("orders:ordered", message("ordered"), "customer-42");
        rocket.syncSendOrderly("orders:ordered", List.of(message("ordered 1"), message("ordered 2")), "a");
        rocket.asyncSendOrderly("orders:ordered", message("ordered async"), "b", new Callback());
        rocket.sendOneWayOrderly("orders:ordered", message("ordered one way"), "c");
        rocket.syncSend("orders", message("level"), 30_000, 1);
        rocket.syncSendDelayTimeSeconds("orders", message("seconds"), 1);
        rocket.syncSendDelayTimeMills("orders", message("milliseconds"), 500);
        rocket.syncSendDeliverTimeMills("orders", message("time"), 1_000);
    }

    private static String describe(MessageExt message) {
        Map<String, String> properties = new TreeMap<>(message.getProperties());
        properties.keySet().removeIf(name -> !name.matches("TAGS|KEYS|DELAY|TIMER_DEL.*|contentType|city"));
        return new String(message.getBody(), UTF_8)
                + properties
                + message.getFlag()
                + ("ordered".equals(message.getTags()) ? " in queue " + message.getQueueId() : "");
    }

    @Test
    void senderGetsTheIdThatTheConsumerSees() {
        Callback callback = new Callback();
        commit(() -> {
            callback.onSuccess(rocketMQTemplate.syncSend("orders", "sync"));
            rocketMQTemplate.asyncSend("orders", "async", callback);
            assertThat(callback.results)
                    .map(SendResult::getSendStatus)
                    .containsExactly(SendStatus.SEND_OK, SendStatus.SEND_OK);
        });

        assertThat(receive(2))
                .map(MessageExt::getMsgId)
                .containsExactlyInAnyOrderElementsOf(
                        callback.results.stream().map(SendResult::getMsgId).toList());
    }

    @Test
    void batchWithoutALocalTransactionStaysInOrder() {
        List<String> bodies = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        global.execute(transaction -> rocketMQTemplate.syncSend(
                "orders", bodies.stream().map(RocketMqIT::message).toList()));

        assertThat(Broker.bodies(receive(20))).isEqualTo(bodies);
    }

    @Test
    void templateThatManyThreadsShareStillFollowsAnAbort() {
        Threads.run(8, () -> commit(() -> rocketMQTemplate.syncSend("orders", "committed")));
        abort(() -> rocketMQTemplate.syncSend("orders", "aborted"));

        assertThat(concordat.publishedMessages()).hasSize(8);
        assertThat(Broker.bodies(receive(8))).hasSize(8).containsOnly("committed");
    }

    @Test
    void producersThatAreNoBeansOrAreSetLateAreCaptured() {
        RocketMQTemplate lazy = context.getBean("lazyTemplate", RocketMQTemplate.class);
        Consumer<String> send = body -> {
            lazy.syncSend("orders", body);
            context.getBean(Orders.FinalTemplate.class).syncSend("orders", body);
            context.getBean(Orders.ExtTemplate.class).announce(body);
        };

        abort(() -> send.accept("aborted"));
        commit(() -> send.accept("committed"));

        assertThat(concordat.publishedMessages()).hasSize(3);
        assertThat(Broker.bodies(receive(2))).containsExactly("committed", "committed");
        assertThat(Broker.bodies(broker.receive("tenant%orders", all -> !all.isEmpty())))
                .containsExactly("committed");
    }

    @Test
    void replacementOfAProducerPublishesItsMessages() throws MQClientException {
        RocketMQTemplate template = context.getBean("lazyTemplate", RocketMQTemplate.class);
        template.getProducer().shutdown();
        commit(() -> template.syncSendOrderly("orders", "before", "key"));
        awaitError("SHUTDOWN");

        template.setProducer(new Orders.StatusProducer());
        template.getProducer().start();
        abort(() -> template.syncSendOrderly("orders", "aborted", "key"));
        commit(() -> template.syncSendOrderly("orders", "after", "key"));

        assertThat(Broker.bodies(receive(2))).containsExactly("before", "after");
    }

    @Test
    void messageIsRepeatedUntilSendOkAndTheListenerRemovesTheDuplicates(CapturedOutput output) {
        jdbc.sql("create table shipments (body text)").update();
        RocketMQTemplate template = context.getBean("lazyTemplate", RocketMQTemplate.class);
        Orders.StatusProducer producer = (Orders.StatusProducer) template.getProducer();

        producer.setStatus(SendStatus.FLUSH_DISK_TIMEOUT);
        commit(() -> List.of("first", "second").forEach(body -> template.syncSendOrderly("shipments", body, "key")));
        awaitError("FLUSH_DISK_TIMEOUT");
        producer.setStatus(SendStatus.SEND_OK);

        assertThat(Broker.bodies(
                        broker.receive("shipments", all -> Broker.bodies(all).contains("second"))))
                .startsWith("first", "first")
                .endsWith("second");
        template.syncSendOrderly("shipments", "direct", "key");
        Broker.eventually()
                .untilAsserted(() -> assertThat(column("body from shipments"))
                        .containsExactlyInAnyOrder("first", "second", "direct"));
        assertThat(output).doesNotContain("consume message failed");
    }

    @Test
    void missingTopicHoldsUpNoOtherMessage() {
        commit(() -> {
            rocketMQTemplate.syncSend("missing", "stuck");
            IntStream.range(0, 200).forEach(number -> rocketMQTemplate.syncSend("orders", number));
        });

        assertThat(Broker.bodies(receive(200))).doesNotHaveDuplicates();
        awaitError("No route info");
        jdbc.sql("delete from concordat_outbox where destination = 'missing'").update();
    }

    /** An older instance has no RocketMQ channel at all. */
    @Test
    void storedMessageWaitsForAnInstanceWithItsChannel() throws IOException {
        commit(() -> rocketMQTemplate.syncSend("missing", "stored"));
        awaitError("No route info");
        jdbc.sql("""
                with old as (delete from concordat_outbox returning *)
                insert into concordat_outbox (participant, channel, message_id, destination, lane, held_millis, size, metadata, payload)
                select participant, 'rocketmq:other', 'stored', 'orders', lane, held_millis, size, ?, payload from old""")
                .param(new ClassPathResource("stored-message.json").getContentAsString(UTF_8))
                .update();
        commit(() -> rocketMQTemplate.syncSend("orders", "later"));
        assertThat(Broker.bodies(receive(1))).containsExactly("later");

        jdbc.sql("update concordat_outbox set channel = 'rocketmq:rocketMQTemplate' where attempts = 0")
                .update();

        assertThat(receive(1))
                .singleElement()
                .returns("stored{TAGS=placed}7", RocketMqIT::describe)
                .returns(2, MessageExt::getQueueId)
                .returns("7F00000100010000000000000000002A", MessageExt::getMsgId);
    }

    @Test
    void rejectsSendsThatCannotWaitForTheCommit() {
        var raw = new org.apache.rocketmq.common.message.Message("orders", new byte[1]);
        DefaultMQProducer producer = rocketMQTemplate.getProducer();

        assertRejected(
                () -> rocketMQTemplate.sendAndReceive("orders", "request", String.class),
                "sendAndReceive needs the broker");
        assertRejected(
                () -> rocketMQTemplate.sendMessageInTransaction("orders", message("half"), ""), "Use a plain send");
        assertRejected(() -> producer.send(raw, (queues, sent, key) -> queues.get(0), "key"), "Send with a hash key");
        assertRejected(
                () -> producer.send(raw, new MessageQueue("orders", BrokerMain.NAME, 0)), "Send with a hash key");
        assertRejected(
                () -> context.getBean(DefaultMQProducer.class).send(raw), "Send through a RocketMQTemplate bean");
        assertThatThrownBy(ForkJoinPool.commonPool()
                        .submit(() -> context.getBean(DefaultMQProducer.class).send(raw))::join)
                .hasStackTraceContaining("Rejected a message at");

        rocketMQTemplate.sendMessageInTransaction("orders", message("outside"), "");
        assertThat(Broker.bodies(receive(1))).containsExactly("outside");
    }

    @Test
    void rejectsMessagesThatCouldNeverBePublished() {
        assertRejected(() -> rocketMQTemplate.syncSend("no spaces", "body"), "illegal characters");
        assertRejected(() -> rocketMQTemplate.syncSend("orders", ""), "not empty");
        assertRejected(() -> rocketMQTemplate.syncSendOrderly("orders", "body", null), "needs a hash key");
        assertRejected(() -> rocketMQTemplate.syncSend("orders", new byte[1 << 20]), "max-message-size");
    }

    private void assertRejected(Callable<Object> send, String reason) {
        assertThatThrownBy(() -> global.execute(transaction -> send.call()))
                .isInstanceOfAny(MessagingException.class, BranchRefusedException.class)
                .hasMessageContaining(reason);
    }

    private void commit(Runnable work) {
        global.execute(transaction -> {
            local.executeWithoutResult(status -> work.run());
            return "";
        });
    }

    private void abort(Runnable work) {
        concordat.abortNextCommit();
        assertThatThrownBy(() -> commit(work)).isInstanceOf(GlobalTransactionAbortedException.class);
    }

    private List<MessageExt> receive(int count) {
        return broker.receive("orders", all -> all.size() >= count);
    }

    private void awaitError(String error) {
        Broker.eventually()
                .untilAsserted(() -> assertThat(
                                column("last_error from concordat_outbox").toString())
                        .contains(error));
    }

    private List<@Nullable String> column(String query) {
        return jdbc.sql("select " + query).query(String.class).list();
    }

    private static Message<String> message(String body) {
        return MessageBuilder.withPayload(body)
                .copyHeaders(Map.of("KEYS", "k1 k2", "FLAG", 7, "city", "杭州"))
                .build();
    }

    private static final class Callback implements SendCallback {
        final List<SendResult> results = new CopyOnWriteArrayList<>();

        @Override
        public void onSuccess(SendResult result) {
            results.add(result);
        }

        @Override
        public void onException(Throwable failure) {
            throw new AssertionError(failure);
        }
    }
}
