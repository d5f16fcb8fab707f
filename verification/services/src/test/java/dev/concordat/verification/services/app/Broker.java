package dev.concordat.verification.services.app;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.TextMessage;
import java.lang.reflect.Array;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** A JMS provider that only records text messages. Like a consumer, it ignores a repeated outbox id. */
public final class Broker {

    private final Map<String, String> texts = new ConcurrentHashMap<>();

    public List<String> messages() {
        return texts.values().stream().sorted().toList();
    }

    public void clear() {
        texts.clear();
    }

    ConnectionFactory connectionFactory() {
        return fake(ConnectionFactory.class, null);
    }

    /** Creates any JMS object. {@code content} is the first argument of its factory method. */
    @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
    private <T> T fake(Class<T> type, Object content) {
        Map<Object, Object> properties = new HashMap<>();
        properties.put("text", content);
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Class<?> result = method.getReturnType();
                    return switch (method.getName()) {
                        case "getText", "getQueueName" -> properties.get("text");
                        case "setText" -> properties.put("text", arguments[0]);
                        case "setStringProperty", "setObjectProperty" -> properties.put(arguments[0], arguments[1]);
                        case "getStringProperty" -> properties.get(arguments[0]);
                        case "equals" -> proxy == arguments[0];
                        case "toString" -> type.getName();
                        case "send" -> {
                            TextMessage message = (TextMessage) arguments[arguments[0] instanceof TextMessage ? 0 : 1];
                            yield texts.put(
                                    Objects.requireNonNullElse(
                                            message.getStringProperty("concordat_message_id"),
                                            UUID.randomUUID().toString()),
                                    message.getText());
                        }
                        default ->
                            result.isInterface()
                                    ? fake(result, arguments == null ? null : arguments[0])
                                    : defaultValue(result);
                    };
                }));
    }

    private static Object defaultValue(Class<?> type) {
        return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
    }
}
