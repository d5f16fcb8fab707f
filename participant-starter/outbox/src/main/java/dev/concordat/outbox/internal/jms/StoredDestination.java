package dev.concordat.outbox.internal.jms;

import dev.concordat.outbox.internal.capture.Outbox;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.jms.support.destination.DestinationResolver;

/**
 * A queue or topic by its name.
 *
 * @param logical whether the name is the application's, which the template's destination resolver translates
 */
record StoredDestination(String name, boolean topic, boolean logical) {

    private record NamedQueue(StoredDestination stored) implements Queue {
        @Override
        public String getQueueName() {
            return stored.name();
        }
    }

    private record NamedTopic(StoredDestination stored) implements Topic {
        @Override
        public String getTopicName() {
            return stored.name();
        }
    }

    static StoredDestination of(@Nullable Object destination) throws JMSException {
        if (destination instanceof NamedQueue queue) {
            return queue.stored();
        }
        if (destination instanceof NamedTopic named) {
            return named.stored();
        }
        if (destination instanceof Queue queue && !(destination instanceof Topic && isTopic(queue))) {
            return new StoredDestination(queue.getQueueName(), false, false);
        }
        if (destination instanceof Topic named) {
            return new StoredDestination(named.getTopicName(), true, false);
        }
        throw Outbox.refusal(
                "the JMS destination " + destination + " is neither a queue nor a topic. Send to it by name");
    }

    /** Classifies a destination that implements both interfaces, as those of RabbitMQ's JMS client do. */
    private static boolean isTopic(Queue destination) {
        BeanWrapper properties = new BeanWrapperImpl(destination);
        if (properties.isReadableProperty("amqp") && Boolean.TRUE.equals(properties.getPropertyValue("amqp"))) {
            throw Outbox.refusal("the outbox cannot recreate the JMS destination " + destination
                    + " from its name. Send to it by name, and return it from the template's DestinationResolver");
        }
        return properties.isReadableProperty("queue") && Boolean.FALSE.equals(properties.getPropertyValue("queue"));
    }

    /** Returns a destination that only the outbox understands. */
    Destination proxy() {
        return topic ? new NamedTopic(this) : new NamedQueue(this);
    }

    Destination resolve(Session session, DestinationResolver resolver) throws JMSException {
        if (logical) {
            return resolver.resolveDestinationName(session, name, topic);
        }
        return topic ? session.createTopic(name) : session.createQueue(name);
    }
}
