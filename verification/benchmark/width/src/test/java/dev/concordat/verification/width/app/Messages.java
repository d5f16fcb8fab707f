package dev.concordat.verification.width.app;

import jakarta.jms.ConnectionFactory;
import java.lang.reflect.Array;
import java.lang.reflect.Proxy;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.core.JmsTemplate;

/** Sends JMS messages to a provider that only counts them, so that no broker's cost hides that of the outbox. */
record Messages(JmsTemplate jms, Services.Pending pending) {

    void send(int number) {
        pending.count.incrementAndGet();
        jms.convertAndSend("queue-" + number % 10, "message " + number);
    }

    @Bean
    static JmsTemplate jmsTemplate(Services.Pending pending) {
        return new JmsTemplate(fake(ConnectionFactory.class, null, pending));
    }

    /** Creates any JMS object. Its content is the first argument of its factory method. */
    @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
    private static <T> T fake(Class<T> type, Object content, Services.Pending pending) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Class<?> result = method.getReturnType();
                    return switch (method.getName()) {
                        case "getText", "getQueueName" -> content;
                        case "equals" -> proxy == arguments[0];
                        case "toString" -> type.getName();
                        case "send" -> pending.count.decrementAndGet();
                        default ->
                            result.isInterface()
                                    ? fake(result, arguments == null ? null : arguments[0], pending)
                                    : defaultValue(result);
                    };
                }));
    }

    private static Object defaultValue(Class<?> type) {
        return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
    }
}
