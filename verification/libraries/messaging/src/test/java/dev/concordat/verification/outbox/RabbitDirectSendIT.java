package dev.concordat.verification.outbox;

import static dev.concordat.verification.outbox.Differential.bytes;
import static dev.concordat.verification.outbox.Differential.describe;
import static dev.concordat.verification.outbox.Differential.pick;
import static dev.concordat.verification.outbox.Differential.primitive;
import static dev.concordat.verification.outbox.Differential.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.GetResponse;
import dev.concordat.test.PublishedMessage;
import dev.concordat.verification.support.Ports;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.amqp.core.Binding;
import org.springframework.amqp.core.FanoutExchange;
import org.springframework.amqp.core.MessageDeliveryMode;
import org.springframework.amqp.core.MessageProperties;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.AsyncRabbitTemplate;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.support.converter.JacksonJsonMessageConverter;
import org.springframework.amqp.support.postprocessor.GZipPostProcessor;
import org.springframework.boot.test.system.CapturedOutput;

/** Compares the outbox with direct sends to RabbitMQ, also when the broker rejects or returns messages. */
@EnabledIfSystemProperty(named = "test.rabbitmq", matches = "true")
class RabbitDirectSendIT extends BrokerCases {

    @AutoClose
    private static final Rabbit BROKER = new Rabbit();

    private CachingConnectionFactory factory;
    private RabbitTemplate rabbit;
    private RabbitAdmin admin;

    @BeforeEach
    void declareExchangeAndQueue() {
        factory = bean(new CachingConnectionFactory("127.0.0.1", BROKER.port));
        factory.setPublisherReturns(true);
        factory.setPublisherConfirmType(CachingConnectionFactory.ConfirmType.CORRELATED);
        rabbit = bean(new RabbitTemplate(factory));
        admin = new RabbitAdmin(factory);
        admin.declareQueue(new Queue(name));
        admin.declareExchange(new FanoutExchange(name));
        admin.declareBinding(new Binding(name, Binding.DestinationType.QUEUE, name, "", null));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void matchesADirectSend(boolean withOptions) throws Exception {
        rabbit.setMandatory(true);
        if (withOptions) {
            rabbit.setMessageConverter(new JacksonJsonMessageConverter());
            rabbit.setBeforePublishPostProcessors(new GZipPostProcessor());
            rabbit.setUserIdExpressionString("'guest'");
            rabbit.setUsePublisherConnection(true);
            rabbit.setReturnsCallback(returned -> {});
        }
        Differential.compare(this, new Differential.Subject() {
            @Override
            public String send(Random random) {
                return sendGenerated(random);
            }

            @Override
            public List<String> receive(int expected) {
                eventually()
                        .until(() ->
                                Objects.requireNonNull(admin.getQueueInfo(name)).getMessageCount() >= expected);
                return drain(name).stream()
                        .map(got -> got.getEnvelope().getExchange() + " "
                                + got.getEnvelope().getRoutingKey() + " " + describe(got.getBody())
                                + describe(got.getProps().getHeaders())
                                + got.getProps().builder().headers(null).build())
                        .toList();
            }
        });
    }

    private String sendGenerated(Random random) {
        byte[] body = bytes(random);
        CorrelationData correlation = random.nextBoolean() ? new CorrelationData("c" + random.nextLong()) : null;
        boolean toQueue = random.nextBoolean();
        rabbit.convertAndSend(
                toQueue ? "" : name,
                toQueue ? name : text(random),
                pick(random, List.of(body, primitive(random))),
                message -> {
                    MessageProperties properties = message.getMessageProperties();
                    for (int i = random.nextInt(4); i > 0; i--) {
                        properties.setHeader(
                                text(random),
                                pick(
                                        random,
                                        List.of(
                                                primitive(random),
                                                bytes(random),
                                                List.of(primitive(random)),
                                                Map.of("nested", primitive(random)),
                                                BigDecimal.valueOf(random.nextInt(), 2),
                                                Duration.ZERO)));
                    }
                    properties.setMessageId(text(random));
                    properties.setCorrelationId(text(random));
                    properties.setReplyTo(text(random));
                    properties.setPriority(random.nextInt(10));
                    properties.setExpiration(random.nextBoolean() ? "600000" : null);
                    properties.setDeliveryMode(pick(random, List.of(MessageDeliveryMode.values())));
                    return message;
                },
                correlation);
        // The sender may reuse its buffer.
        Arrays.fill(body, (byte) 0);
        return correlation == null
                ? "sent"
                : correlation.getFuture().orTimeout(1, TimeUnit.MINUTES).join().toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"full queue", "user id", "expiration", "huge header"})
    void rejectedMessageDoesNotRepeatItsNeighbours(String fault) {
        String full = name + "-full";
        admin.declareQueue(QueueBuilder.durable(full)
                .maxLength(0L)
                .overflow(QueueBuilder.Overflow.rejectPublish)
                .build());
        work.both(() -> numbers(255).forEach(number -> {
            rabbit.convertAndSend(name, number);
            if (number.equals("100")) {
                rabbit.convertAndSend("", full, "bad", message -> {
                    message.getMessageProperties().setUserId(fault.equals("user id") ? "another" : null);
                    message.getMessageProperties().setExpiration(fault.equals("expiration") ? "soon" : null);
                    message.getMessageProperties()
                            .setHeader("padding", fault.equals("huge header") ? "x".repeat(200_000) : "");
                    return message;
                });
            }
        }));

        awaitRows(1);
        awaitRetries();
        discardRows();
        assertThat(bodies(name)).isEqualTo(numbers(255));
    }

    @Test
    void headerThatMayCloseTheConnectionHoldsUpOnlyItsKey() {
        work.both(() -> {
            rabbit.convertAndSend(name, "0");
            rabbit.convertAndSend("", "nowhere", "bad", message -> {
                message.getMessageProperties().setHeader("ratio", Double.NaN);
                return message;
            });
            rabbit.convertAndSend(name, "1");
        });

        assertThat(concordat.publishedMessages())
                .extracting(PublishedMessage::text)
                .contains("0", "1");
        discardRows();
    }

    @Test
    void keepsTheOrderOfAQueueThatFillsUp() {
        String small = name + "-small";
        admin.declareQueue(QueueBuilder.durable(small)
                .maxLength(5L)
                .overflow(QueueBuilder.Overflow.rejectPublish)
                .build());
        work.both(() -> numbers(20).forEach(number -> rabbit.convertAndSend(small, number)));
        awaitRows(15);

        List<String> received = new ArrayList<>();
        eventually().pollInSameThread().until(() -> received.addAll(bodies(small)) && received.size() >= 20);
        assertThat(received).isEqualTo(numbers(20));
    }

    @Test
    void reportsAReturnedMessageOnce(CapturedOutput output) {
        List<String> returned = new CopyOnWriteArrayList<>();
        rabbit.setMandatory(true);
        rabbit.setReturnsCallback(back -> returned.add(back.getReplyText()));
        admin.declareBinding(new Binding(name, Binding.DestinationType.QUEUE, "amq.headers", "", Map.of("kind", "1")));

        work.both(() -> numbers(2)
                .forEach(kind -> rabbit.convertAndSend("amq.headers", "", kind, message -> {
                    message.getMessageProperties().setHeader("kind", kind);
                    return message;
                })));

        awaitRows(0);
        eventually().until(() -> returned, List.of("NO_ROUTE")::equals);
        assertThat(bodies(name)).containsExactly("1");
        assertThat(output).contains("returned a message as unroutable");
    }

    @Test
    void followsTheTemplateToAnotherFactory() {
        rabbit.setConnectionFactory(new CachingConnectionFactory("127.0.0.1", Ports.free()));
        work.both(() -> rabbit.convertAndSend(name, "waits"));
        eventually().until(() -> !errors().isEmpty());

        rabbit.setConnectionFactory(factory);
        awaitRows(0);
        assertThat(bodies(name)).containsExactly("waits");
    }

    @Test
    void rejectsAsynchronousRequests() {
        for (AsyncRabbitTemplate async :
                List.of(new AsyncRabbitTemplate(rabbit), bean(new AsyncRabbitTemplate(rabbit)))) {
            async.start();
            assertThatThrownBy(() -> work.both(
                            () -> async.convertSendAndReceive(name, "request").cancel(true)))
                    .hasStackTraceContaining("needs the broker immediately");
            async.stop();
        }
        assertThat(bodies(name)).isEmpty();
    }

    @Test
    void rejectsTemplatesThatAreNotBeans() {
        AsyncRabbitTemplate async = bean(new AsyncRabbitTemplate(factory, "", name));
        async.start();

        assertThatThrownBy(() -> work.both(() -> new RabbitTemplate(factory).convertAndSend(name, "direct")))
                .hasStackTraceContaining("RabbitTemplate.convertAndSend on")
                .hasStackTraceContaining("bypass the outbox");
        assertThatThrownBy(() ->
                        work.both(() -> async.convertSendAndReceive("request").cancel(true)))
                .hasStackTraceContaining("AsyncRabbitTemplate.convertSendAndReceive on");
        assertThatThrownBy(
                        CompletableFuture.runAsync(() -> new RabbitTemplate(factory).convertAndSend(name, "direct"))
                                ::join)
                .hasStackTraceContaining("Rejected a message at");
        async.stop();

        assertThat(bodies(name)).isEmpty();
    }

    private List<String> bodies(String queue) {
        return drain(queue).stream()
                .map(got -> new String(got.getBody(), StandardCharsets.UTF_8))
                .toList();
    }

    private List<GetResponse> drain(String queue) {
        List<GetResponse> all = new ArrayList<>();
        rabbit.execute(channel -> {
            for (GetResponse got = channel.basicGet(queue, true); got != null; got = channel.basicGet(queue, true)) {
                all.add(got);
            }
            return all;
        });
        return all;
    }
}
