package dev.concordat.outbox.internal.rabbit;

import com.rabbitmq.client.Return;
import dev.concordat.outbox.OutboxHeaders;
import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.OrderedSends;
import dev.concordat.outbox.internal.Receipts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.amqp.rabbit.connection.PublisherCallbackChannel;
import org.springframework.amqp.rabbit.core.RabbitTemplate;

/** Publishes through a template's connection factory, and reports returned messages as the template would. Thread-safe. */
public final class RabbitChannel implements Channel {

    private static final Logger LOG = LoggerFactory.getLogger(RabbitChannel.class);

    private final String name;
    private final RabbitTemplate template;

    /** The other templates that store messages for this channel. */
    private final Set<RabbitTemplate> senders =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** Creates the channel of a template. */
    public RabbitChannel(String name, RabbitTemplate template) {
        this.name = name;
        this.template = template;
    }

    @Override
    public String name() {
        return name;
    }

    /** Lets another template receive the returns of its own messages. */
    public void addSender(RabbitTemplate sender) {
        senders.add(sender);
    }

    @Override
    public void publish(List<Message> messages, Receipts receipts) throws InterruptedException {
        List<Return> returns = Collections.synchronizedList(new ArrayList<>());
        try (RabbitSender sender = new RabbitSender(template, returns::add)) {
            new OrderedSends(sender, receipts).publish(messages);
        } finally {
            // On this thread, because a callback that sends would block the connection's.
            List.copyOf(returns).forEach(this::report);
        }
    }

    /** A return is final. Some exchanges return a message and still deliver it, so a retry could repeat it for ever. */
    private void report(Return returned) {
        Map<String, Object> headers = returned.getProperties().getHeaders();
        Object id = headers.get(OutboxHeaders.MESSAGE_ID);
        LOG.warn(
                "RabbitMQ returned a message as unroutable, and it is not retried, channel={}, id={}, exchange={}, routingKey={}, reason={}",
                name,
                id,
                returned.getExchange(),
                returned.getRoutingKey(),
                returned.getReplyText());
        String listener = String.valueOf(headers.get(PublisherCallbackChannel.RETURN_LISTENER_CORRELATION_KEY));
        try {
            List.copyOf(senders).stream()
                    .filter(sender -> sender.getUUID().equals(listener))
                    .findFirst()
                    .orElse(template)
                    .handleReturn(returned);
        } catch (RuntimeException e) {
            LOG.warn("The ReturnsCallback failed, channel={}, id={}", name, id, e);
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
