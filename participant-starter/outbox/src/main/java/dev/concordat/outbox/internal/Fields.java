package dev.concordat.outbox.internal;

import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Accesses the private fields of libraries that have no accessor for what the outbox needs. */
public final class Fields {

    private Fields() {}

    /** Returns a field's value; null also if there is no such field. */
    public static @Nullable Object read(Object target, String name) {
        Field field = find(target, name);
        return field == null ? null : ReflectionUtils.getField(field, target);
    }

    /** Sets a field, and throws if there is none. */
    public static void write(Object target, String name, @Nullable Object value) {
        Field field = find(target, name);
        if (field == null) {
            throw new IllegalStateException("The outbox does not support this version of "
                    + target.getClass().getName() + ", which has no field '" + name
                    + "'. Use the version that Spring Boot manages");
        }
        ReflectionUtils.setField(field, target, value);
    }

    private static @Nullable Field find(Object target, String name) {
        Field field = ReflectionUtils.findField(target.getClass(), name);
        if (field != null) {
            ReflectionUtils.makeAccessible(field);
        }
        return field;
    }
}
