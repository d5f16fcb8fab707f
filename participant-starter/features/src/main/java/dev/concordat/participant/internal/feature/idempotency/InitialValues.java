package dev.concordat.participant.internal.feature.idempotency;

import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the value that a field gets if a request lacks it. That runs a constructor, so it is a last resort before rejecting a call. */
final class InitialValues {

    private InitialValues() {}

    /** Returns what the no-argument constructor assigns, or what a record substitutes for null or zero; null if unknown. */
    static @Nullable Object of(Object owner, Field field) {
        try {
            Class<?> type = owner.getClass();
            return field.get(type.isRecord() ? copyWithout(owner, field) : BeanUtils.instantiateClass(type));
        } catch (ReflectiveOperationException | RuntimeException noDefault) {
            return null;
        }
    }

    private static Object copyWithout(Object owner, Field field) throws ReflectiveOperationException {
        RecordComponent[] components = owner.getClass().getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        @Nullable Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            Field component = owner.getClass().getDeclaredField(components[i].getName());
            ReflectionUtils.makeAccessible(component);
            types[i] = component.getType();
            values[i] = component.equals(field) ? null : component.get(owner);
        }
        return BeanUtils.instantiateClass(owner.getClass().getDeclaredConstructor(types), values);
    }
}
