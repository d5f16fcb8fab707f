package dev.concordat.outbox.internal.jms;

import dev.concordat.outbox.internal.capture.Outbox;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Implements a JMS message that is being composed, without a provider. Not thread-safe. */
final class DraftMessage {

    private final Map<String, @Nullable Object> headers = new HashMap<>(Map.of(
            "JMSTimestamp",
            0L,
            "JMSExpiration",
            0L,
            "JMSDeliveryTime",
            0L,
            "JMSRedelivered",
            false,
            "JMSDeliveryMode",
            DeliveryMode.PERSISTENT,
            "JMSPriority",
            jakarta.jms.Message.DEFAULT_PRIORITY));
    private final Map<String, @Nullable Object> properties = new LinkedHashMap<>();
    private final Map<String, @Nullable Object> entries = new LinkedHashMap<>();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final boolean isMap;
    private @Nullable Object value;

    private DraftMessage(boolean isMap) {
        this.isMap = isMap;
    }

    /** Creates a message; {@code arguments} holds its initial text or object, if any. */
    static <T> T create(Class<T> type, @Nullable Object[] arguments) {
        DraftMessage draft = new DraftMessage(type == MapMessage.class);
        draft.value = arguments.length == 0 ? null : arguments[0];
        return StoringConnections.implement(type, draft::call);
    }

    private @Nullable Object call(String method, @Nullable Object[] arguments) throws IOException, JMSException {
        if (method.startsWith("setJMSCorrelationID")) {
            // The text and the bytes are one header.
            headers.keySet().removeIf(name -> name.startsWith("JMSCorrelationID"));
        }
        if (method.startsWith("JMS", 3)) {
            return access(headers, method.substring(3), method, arguments, 0);
        }
        if (method.endsWith("Property")) {
            return access(properties, String.valueOf(arguments[0]), method, arguments, 1);
        }
        return switch (method) {
            case "getPropertyNames" -> Collections.enumeration(List.copyOf(properties.keySet()));
            case "getMapNames" -> Collections.enumeration(List.copyOf(entries.keySet()));
            case "propertyExists" -> properties.containsKey(arguments[0]);
            case "itemExists" -> entries.containsKey(arguments[0]);
            case "clearProperties" -> {
                properties.clear();
                yield null;
            }
            case "clearBody" -> {
                value = null;
                entries.clear();
                bytes.reset();
                yield null;
            }
            case "reset" -> null;
            case "getBody" -> isMap ? entries : value != null ? value : bytes.toByteArray();
            default -> body(method, arguments);
        };
    }

    private @Nullable Object body(String method, @Nullable Object[] arguments) throws IOException, JMSException {
        if (method.startsWith("write")) {
            write(method, arguments);
        } else if (isMap && arguments.length == 4) {
            entries.put(String.valueOf(arguments[0]), range(arguments, 1));
        } else if (isMap && arguments.length > 0) {
            return access(entries, String.valueOf(arguments[0]), method, arguments, 1);
        } else if (method.equals("setText") || method.equals("setObject")) {
            value = arguments[0];
        } else if (method.equals("getText") || method.equals("getObject")) {
            return value;
        } else if (method.equals("getBodyLength")) {
            return (long) bytes.size();
        } else {
            throw Outbox.unsupported("Message." + method);
        }
        return null;
    }

    /** Handles a getter or setter. */
    private static @Nullable Object access(
            Map<String, @Nullable Object> values,
            String name,
            String method,
            @Nullable Object[] arguments,
            int position)
            throws JMSException {
        if (method.startsWith("set")) {
            if (position > 0 && (arguments[0] == null || name.isEmpty())) {
                throw new IllegalArgumentException("The name of a JMS property or map entry must not be null or empty");
            }
            values.put(name, arguments[position] instanceof byte[] array ? array.clone() : arguments[position]);
            return null;
        }
        return JmsConversions.convert(values.get(name), method.substring(3).replace("Property", ""));
    }

    private void write(String method, @Nullable Object[] arguments) throws IOException {
        DataOutputStream out = new DataOutputStream(bytes);
        Object datum = arguments.length == 3 ? range(arguments, 0) : Objects.requireNonNull(arguments[0], method);
        switch (datum.getClass().getSimpleName()) {
            case "byte[]" -> out.write((byte[]) datum);
            case "String" -> out.writeUTF((String) datum);
            case "Boolean" -> out.writeBoolean((Boolean) datum);
            case "Character" -> out.writeChar((Character) datum);
            case "Byte" -> out.writeByte((Byte) datum);
            case "Short" -> out.writeShort((Short) datum);
            case "Integer" -> out.writeInt((Integer) datum);
            case "Long" -> out.writeLong((Long) datum);
            case "Float" -> out.writeFloat((Float) datum);
            case "Double" -> out.writeDouble((Double) datum);
            default ->
                throw Outbox.refusal(
                        "a BytesMessage cannot hold a " + datum.getClass().getName());
        }
    }

    /** Returns the bytes that three arguments denote: array, offset and length. */
    private static byte[] range(@Nullable Object[] arguments, int first) {
        int offset = (Integer) Objects.requireNonNull(arguments[first + 1]);
        return Arrays.copyOfRange(
                (byte[]) Objects.requireNonNull(arguments[first]),
                offset,
                offset + (Integer) Objects.requireNonNull(arguments[first + 2]));
    }
}
