package dev.concordat.outbox.internal.jms;

import dev.concordat.outbox.internal.capture.Outbox;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A property or map entry of a JMS message, with the Java type that JSON would lose. */
record TypedValue(String name, String type, String text) {

    static TypedValue of(String name, @Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return new TypedValue(name, "bytes", Base64.getEncoder().encodeToString(bytes));
        }
        TypedValue typed =
                new TypedValue(name, value == null ? "null" : value.getClass().getSimpleName(), String.valueOf(value));
        if (!Objects.equals(value, typed.value())) {
            throw Outbox.refusal(
                    "'" + name + "' is a " + typed.type() + ", which JMS does not allow. Use a string or a primitive");
        }
        return typed;
    }

    @Nullable
    Object value() {
        return switch (type) {
            case "String" -> text;
            case "Boolean" -> Boolean.valueOf(text);
            case "Character" -> Character.valueOf(text.charAt(0));
            case "Byte" -> Byte.valueOf(text);
            case "Short" -> Short.valueOf(text);
            case "Integer" -> Integer.valueOf(text);
            case "Long" -> Long.valueOf(text);
            case "Float" -> Float.valueOf(text);
            case "Double" -> Double.valueOf(text);
            case "bytes" -> Base64.getDecoder().decode(text);
            default -> null;
        };
    }
}
