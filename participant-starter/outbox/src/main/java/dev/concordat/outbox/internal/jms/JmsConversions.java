package dev.concordat.outbox.internal.jms;

import jakarta.jms.MessageFormatException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The conversions that JMS defines for reading a property or map entry as another type. */
final class JmsConversions {

    private static final List<Class<?>> INTEGERS = List.of(Byte.class, Short.class, Integer.class, Long.class);

    private JmsConversions() {}

    /** Converts a value to the type in a getter's name, such as {@code Int}. A missing value is parsed like a null string. */
    static @Nullable Object convert(@Nullable Object value, String type) throws MessageFormatException {
        return switch (type) {
            case "String" -> value == null ? null : value.toString();
            case "Boolean" -> Boolean.valueOf(text(value, List.of(Boolean.class)));
            case "Byte" -> Byte.valueOf(text(value, INTEGERS.subList(0, 1)));
            case "Short" -> Short.valueOf(text(value, INTEGERS.subList(0, 2)));
            case "Int" -> Integer.valueOf(text(value, INTEGERS.subList(0, 3)));
            case "Long" -> Long.valueOf(text(value, INTEGERS));
            case "Float" -> Float.valueOf(text(value, List.of(Float.class)));
            case "Double" ->
                value instanceof Float narrow
                        ? Double.valueOf(narrow.doubleValue())
                        : Double.valueOf(text(value, List.of(Double.class)));
            default -> value;
        };
    }

    private static @Nullable String text(@Nullable Object value, List<Class<?>> convertible)
            throws MessageFormatException {
        if (value == null) {
            return null;
        }
        if (!(value instanceof String) && !convertible.contains(value.getClass())) {
            throw new MessageFormatException("A " + value.getClass().getSimpleName() + " cannot be read as a "
                    + convertible.get(convertible.size() - 1).getSimpleName());
        }
        return value.toString();
    }
}
