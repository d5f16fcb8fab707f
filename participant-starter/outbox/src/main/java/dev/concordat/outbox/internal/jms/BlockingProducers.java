package dev.concordat.outbox.internal.jms;

import dev.concordat.outbox.internal.Fields;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.lang.reflect.Method;
import org.springframework.jms.connection.SessionProxy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Creates producers whose sends wait for the broker. Artemis and ActiveMQ Classic do not wait for non-persistent messages,
 * or if their connection factory says so, and JMS has no portable way to make them.
 */
final class BlockingProducers {

    private BlockingProducers() {}

    /** The producer bypasses Spring's cache and the pool, so that the application's producers keep their settings. */
    static MessageProducer create(Session session) throws JMSException {
        MessageProducer producer = unwrap(session).createProducer(null);
        if (producer.getClass().getName().startsWith("org.apache.activemq.")) {
            Object artemis = Fields.read(producer, "clientProducer");
            if (artemis != null) {
                Fields.write(artemis, "blockOnDurableSend", true);
                Fields.write(artemis, "blockOnNonDurableSend", true);
            } else if (Fields.read(producer, "sendTimeout") instanceof Integer timeout && timeout <= 0) {
                // ActiveMQ Classic waits whenever there is a timeout.
                Fields.write(producer, "sendTimeout", Integer.MAX_VALUE);
            }
        }
        return producer;
    }

    private static Session unwrap(Session session) {
        if (session instanceof SessionProxy cached) {
            return unwrap(cached.getTargetSession());
        }
        Method pooled = ClassUtils.getMethodIfAvailable(session.getClass(), "getInternalSession");
        return pooled != null && ReflectionUtils.invokeMethod(pooled, session) instanceof Session target
                ? unwrap(target)
                : session;
    }
}
