package dev.concordat.outbox.internal.rabbit;

import dev.concordat.outbox.OutboxHeaders;
import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.amqp.rabbit.connection.Connection;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;

/** Publishes on a channel of its own, in AMQP transactions, so that it does not depend on the factory's confirm settings. */
final class RabbitChannel implements Channel {

    private final String name;
    private final RabbitTemplate template;

    RabbitChannel(String name, RabbitTemplate template) {
        this.name = name;
        this.template = template;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void publish(List<Message> messages, Receipts receipts) throws IOException {
        List<Message> open = messages.stream()
                .filter(message -> !receipts.isBlocked(message))
                .toList();
        Optional<String> rejection = open.isEmpty() ? Optional.empty() : commit(open, receipts);
        if (rejection.isPresent() && open.size() == 1) {
            receipts.failed(open.get(0), rejection.get());
        } else if (rejection.isPresent()) {
            // Halve the batch until the messages at fault are found.
            publish(open.subList(0, open.size() / 2), receipts);
            publish(open.subList(open.size() / 2, open.size()), receipts);
        }
    }

    /** Returns why the broker rejected the batch; empty if it committed. Throws if the broker is unreachable. */
    private Optional<String> commit(List<Message> messages, Receipts receipts) throws IOException {
        ConnectionFactory factory = template.getConnectionFactory();
        ConnectionFactory publisher =
                template.isUsePublisherConnection() ? factory.getPublisherConnectionFactory() : null;
        try (Connection connection =
                Objects.requireNonNullElse(publisher, factory).createConnection()) {
            com.rabbitmq.client.Channel channel =
                    Objects.requireNonNull(connection.getDelegate()).createChannel();
            if (channel == null) {
                throw new IOException("the connection has no free channel");
            }
            try {
                commit(channel, messages, receipts);
                return Optional.empty();
            } catch (IOException | RuntimeException e) {
                if (!connection.isOpen()) {
                    throw e;
                }
                return Optional.of(Receipts.describe(e));
            } finally {
                channel.abort();
            }
        }
    }

    private static void commit(com.rabbitmq.client.Channel channel, List<Message> messages, Receipts receipts)
            throws IOException {
        // The broker returns an unroutable mandatory message before it confirms the commit.
        Map<String, String> returned = new ConcurrentHashMap<>();
        channel.addReturnListener(back -> returned.put(
                String.valueOf(back.getProperties().getHeaders().get(OutboxHeaders.MESSAGE_ID)),
                "RabbitMQ returned it: " + back.getReplyText()));
        channel.txSelect();
        for (Message message : messages) {
            RabbitEnvelope envelope = RabbitEnvelope.of(message);
            channel.basicPublish(
                    envelope.exchange(),
                    envelope.routingKey(),
                    envelope.mandatory(),
                    envelope.properties(),
                    message.payload());
        }
        channel.txCommit();
        for (Message message : messages) {
            String reason = returned.get(message.id());
            if (reason == null) {
                receipts.acknowledged(message);
            } else {
                receipts.failed(message, reason);
            }
        }
    }

    @Override
    public Map<String, String> headers(Message message) {
        Map<String, String> headers = new TreeMap<>();
        RabbitEnvelope.of(message)
                .properties()
                .getHeaders()
                .forEach((header, value) -> headers.put(header, String.valueOf(value)));
        return headers;
    }
}
