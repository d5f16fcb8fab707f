package dev.concordat.participant.internal.http;

import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Accesses the private fields of client libraries that offer no other way to a setting. */
public final class Fields {

    private Fields() {}

    /** Follows a path of field names. Returns null if a value is null, or this version of the library has no such field. */
    public static @Nullable Object read(@Nullable Object owner, String... path) {
        Object value = owner;
        for (String name : path) {
            Field field = value == null ? null : find(value, name);
            value = field == null ? null : ReflectionUtils.getField(field, value);
        }
        return value;
    }

    /** Sets a field, and returns whether it exists. */
    public static boolean write(Object owner, String name, Object value) {
        Field field = find(owner, name);
        if (field != null) {
            ReflectionUtils.setField(field, owner, value);
        }
        return field != null;
    }

    private static @Nullable Field find(Object owner, String name) {
        Field field = ReflectionUtils.findField(owner.getClass(), name);
        return field != null && field.trySetAccessible() ? field : null;
    }
}
