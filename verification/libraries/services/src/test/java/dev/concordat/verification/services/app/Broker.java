package dev.concordat.verification.services.app;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.TextMessage;
import java.lang.reflect.Array;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** A JMS provider that only records text messages. Like a consumer, it ignores a repeated outbox id. */
public final class Broker {

    private final Map<String, String> texts = new LinkedHashMap<>();

    public List<String> messages() {
        return messagesInOrder().stream().sorted().toList();
    }

    public synchronized List<String> messagesInOrder() {
        return List.copyOf(texts.values());
    }

    public synchronized void clear() {
        texts.clear();
    }

    public ConnectionFactory connectionFactory() {
        return fake(ConnectionFactory.class, null, null);
    }

    private synchronized void deliver(Map<String, String> sent) {
        sent.forEach(texts::putIfAbsent);
    }

    /**
     * Creates any JMS object.
     *
     * @param content the first argument of its factory method
     * @param uncommitted the messages of the transacted session that it belongs to, or null
     */
    @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
    private <T> T fake(Class<T> type, Object content, Map<String, String> uncommitted) {
        Map<Object, Object> properties = new HashMap<>();
        properties.put("text", content);
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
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
                            Map<String, String> sent = Map.of(
                                    Objects.requireNonNullElse(
                                            message.getStringProperty("concordat_message_id"),
                                            UUID.randomUUID().toString()),
                                    message.getText());
                            if (uncommitted == null) {
                                deliver(sent);
                            } else {
                                uncommitted.putAll(sent);
                            }
                            yield null;
                        }
                        case "createSession" ->
                            fake(
                                    result,
                                    null,
                                    arguments != null && arguments[0].equals(true) ? new LinkedHashMap<>() : null);
                        case "getTransacted" -> uncommitted != null;
                        case "commit", "rollback" -> {
                            if (method.getName().equals("commit")) {
                                deliver(uncommitted);
                            }
                            uncommitted.clear();
                            yield null;
                        }
                        default ->
                            result.isInterface()
                                    ? fake(result, arguments == null ? null : arguments[0], uncommitted)
                                    : defaultValue(result);
                    };
                }));
    }

    private static Object defaultValue(Class<?> type) {
        return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
    }
}
