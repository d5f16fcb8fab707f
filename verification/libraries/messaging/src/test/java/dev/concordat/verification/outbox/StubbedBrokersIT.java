package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import dev.concordat.outbox.OutboxHeaders;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.test.CallerTransaction;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.test.PublishedMessage;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.PostgresServer;
import dev.concordat.verification.support.Threads;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.core.MessageProperties;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.connection.SimpleRoutingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jms.connection.JmsTransactionManager;
import org.springframework.jms.connection.SingleConnectionFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.GenericMessageListenerContainer;
import org.springframework.kafka.requestreply.ReplyingKafkaTemplate;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** No broker runs: the kit records the messages of all three templates. */
@SpringBootTest(properties = "spring.autoconfigure.exclude=" + Shop.JPA)
@ConcordatTest(stubbedBrokers = true)
@Import(StubbedBrokersIT.Endpoint.class)
@DirtiesContext
@Tag("slow")
class StubbedBrokersIT {

    private static final Database DATABASE = PostgresServer.shared().createDatabase();

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private Shop.Work work;

    @Autowired
    private RabbitTemplate rabbit;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        Shop.use(DATABASE, registry);
        int closed = Ports.free();
        registry.add("spring.kafka.bootstrap-servers", () -> "127.0.0.1:" + closed);
        registry.add("spring.rabbitmq.addresses", () -> "127.0.0.1:" + closed);
    }

    @Test
    void recordsCommittedMessages(@Autowired KafkaTemplate<String, String> kafka, @Autowired JmsTemplate jms) {
        work.both(() -> {
            kafka.send("topic", "key", "to Kafka").join();
            rabbit.convertAndSend("exchange", "route", "to RabbitMQ");
            jms.convertAndSend("queue", "to JMS");
        });

        assertThat(concordat.publishedMessages())
                .extracting(PublishedMessage::toString)
                .containsExactlyInAnyOrder("topic key to Kafka", "exchange route to RabbitMQ", "queue null to JMS");
        assertThat(concordat.publishedMessages())
                .allSatisfy(message -> assertThat(message.headers())
                        .containsEntry("traceparent", Shop.TRACE)
                        .containsEntry(OutboxHeaders.MESSAGE_ID, message.id()));
    }

    @Test
    void templatesThatManyThreadsShareStillFollowAnAbort(
            @Autowired KafkaTemplate<String, String> kafka, @Autowired JmsTemplate jms) {
        Consumer<String> send = text -> work.both(() -> {
            kafka.send("topic", "key", text).join();
            rabbit.convertAndSend("exchange", "route", text);
            jms.convertAndSend("queue", text);
        });

        Threads.run(8, () -> IntStream.range(0, 5).forEach(round -> send.accept("committed")));
        concordat.abortNextCommit();
        assertThatThrownBy(() -> send.accept("aborted")).isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(concordat.publishedMessages())
                .hasSize(120)
                .allMatch(message -> message.toString().endsWith("committed"));
    }

    @Test
    void understandsTheOverloadsOfRabbitTemplate() {
        CorrelationData correlation = new CorrelationData();
        work.global(() -> {
            rabbit.convertAndSend("1");
            rabbit.convertAndSend("route", (Object) "2", correlation);
            rabbit.convertAndSend("exchange", "route", "3", message -> {
                message.getMessageProperties().setHeader("added", 1);
                return message;
            });
            rabbit.send("route", new org.springframework.amqp.core.Message(new byte[] {'4'}, new MessageProperties()));
        });

        assertThat(concordat.publishedMessages())
                .extracting(PublishedMessage::toString)
                .containsExactly("  1", " route 2", "exchange route 3", " route 4");
        assertThat(concordat.publishedMessages().get(2).headers()).containsEntry("added", "1");
        assertThat(correlation.getFuture()).isDone();
    }

    @Test
    void rejectsWhatCannotBeStored(@Autowired JmsTemplate jms) {
        assertRejected("execute needs the broker", () -> rabbit.execute(channel -> true));
        assertRejected("invoke needs the broker", () -> rabbit.invoke(operations -> true));
        assertRejected("needs the broker", () -> rabbit.convertSendAndReceive("request"));
        assertRejected("StreamMessage", () -> jms.send("queue", Session::createStreamMessage));
        assertRejected(
                "asynchronous send",
                () -> jms.execute("queue", (session, producer) -> {
                    producer.send(session.createMessage(), mock(CompletionListener.class));
                    return true;
                }));
    }

    @Test
    void rejectsAKafkaRecordOnlyIfItsSenderWaitsForTheReply(@Autowired KafkaTemplate<String, String> kafka) {
        GenericMessageListenerContainer<String, String> replies = mock();
        when(replies.getContainerProperties()).thenReturn(new ContainerProperties("replies"));
        ReplyingKafkaTemplate<String, String, String> replying =
                new ReplyingKafkaTemplate<>(kafka.getProducerFactory(), replies);
        ProducerRecord<String, String> request = new ProducerRecord<>("topic", "request");
        request.headers().add(KafkaHeaders.REPLY_TOPIC, new byte[] {'r'});

        replying.start();
        try {
            assertThatThrownBy(() ->
                            work.global(() -> replying.sendAndReceive(request).join()))
                    .hasStackTraceContaining("sendAndReceive needs the broker");
        } finally {
            replying.destroy();
        }
        work.global(() -> kafka.send(request).join());

        assertThat(concordat.publishedMessages())
                .extracting(PublishedMessage::text)
                .containsExactly("request");
    }

    @Test
    void rejectsARoutingConnectionFactory(@Autowired AutowireCapableBeanFactory beans) {
        RabbitTemplate routing = (RabbitTemplate)
                beans.initializeBean(new RabbitTemplate(new SimpleRoutingConnectionFactory()), "routing");

        assertRejected("routing connection factory", () -> routing.convertAndSend("1"));
    }

    @Test
    void rejectsATemplateOrManagerThatIsNotABean(
            @Autowired JmsTemplate jms, @Autowired AutowireCapableBeanFactory beans) {
        ConnectionFactory broker = mock(ConnectionFactory.class, RETURNS_MOCKS);
        ConnectionFactory bean =
                (ConnectionFactory) beans.initializeBean(new SingleConnectionFactory(broker), "factory");
        TransactionTemplate untracked = new TransactionTemplate(new JmsTransactionManager(broker));

        assertRejected("bypass the outbox", () -> new JmsTemplate(bean).convertAndSend("queue", "1"));
        assertRejected(
                "Declare the manager as a bean",
                () -> untracked.executeWithoutResult(status -> jms.convertAndSend("queue", "1")));
    }

    @Test
    void taskWithoutAContextMustOptOutToConnectToJms(@Autowired AutowireCapableBeanFactory beans) throws Exception {
        ConnectionFactory broker = mock(ConnectionFactory.class, RETURNS_MOCKS);
        ConnectionFactory bean =
                (ConnectionFactory) beans.initializeBean(new SingleConnectionFactory(broker), "pooled");

        try (ExecutorService pool = Executors.newSingleThreadExecutor()) {
            assertThatThrownBy(pool.submit(() -> new JmsTemplate(bean).convertAndSend("queue", "1"))::get)
                    .hasMessageContaining("Rejected a JMS connection at");
            Callable<Connection> connect = () -> bean.createConnection();
            assertThatThrownBy(pool.submit(connect)::get)
                    .hasMessageContainingAll("Rejected a JMS connection at", "Send through a template bean");
            Callable<Connection> reference = bean::createConnection;
            assertThatThrownBy(pool.submit(reference)::get).hasMessageContaining("Rejected a JMS connection at");
            assertThat(pool.submit(GlobalTransactionContext.outside(connect)).get())
                    .isNotNull();
            assertThat(pool.submit(() -> new JmsTemplate(bean).receive("queue")).get())
                    .isNotNull();
        }
    }

    private void assertRejected(String reason, Runnable send) {
        assertThatThrownBy(() -> work.global(send))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining(reason);
        assertThat(concordat.publishedMessages()).isEmpty();
    }

    @Test
    void dropsTheMessagesOfRolledBackInnerTransactions(
            @Autowired PlatformTransactionManager manager, @Autowired DataSource dataSource) {
        TransactionTemplate nested = new TransactionTemplate(manager);
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
        TransactionTemplate ofNoBean = new TransactionTemplate(new DataSourceTransactionManager(dataSource));
        ofNoBean.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

        work.both(() -> {
            for (TransactionTemplate inner : List.of(nested, nested, ofNoBean)) {
                inner.executeWithoutResult(status -> {
                    rabbit.convertAndSend("undone");
                    status.setRollbackOnly();
                });
                rabbit.convertAndSend("kept");
            }
        });

        assertThat(concordat.publishedMessages())
                .extracting(PublishedMessage::text)
                .containsExactly("kept", "kept", "kept");
    }

    @Test
    void recordsNothingOfAFailedCall() throws Exception {
        CallerTransaction transaction = concordat.begin();

        transaction.mvc().perform(post("/send/409")).andExpect(status().isConflict());
        transaction.mvc().perform(post("/send/200")).andExpect(status().isOk());
        transaction.commit();

        assertThat(concordat.publishedMessages())
                .extracting(PublishedMessage::text)
                .containsExactly("200", "200");
    }

    @RestController
    static class Endpoint {
        private final Shop.Work work;
        private final RabbitTemplate rabbit;

        Endpoint(Shop.Work work, RabbitTemplate rabbit) {
            this.work = work;
            this.rabbit = rabbit;
        }

        @PostMapping("/send/{status}")
        ResponseEntity<Void> send(@PathVariable int status) {
            rabbit.convertAndSend(Integer.toString(status));
            work.local(() -> rabbit.convertAndSend(Integer.toString(status)));
            return ResponseEntity.status(status).build();
        }
    }

    @Test
    void recordsNothingOfAnAbortedTransaction() {
        concordat.abortNextCommit();

        assertThatThrownBy(() -> work.both(() -> rabbit.convertAndSend("1")))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(concordat.publishedMessages()).isEmpty();
    }
}
