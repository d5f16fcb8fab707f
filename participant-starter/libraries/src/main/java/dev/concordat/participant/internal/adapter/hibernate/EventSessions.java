package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.support.ClassValues;
import java.lang.reflect.Method;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Returns the session of an event by reflection, because the return type of the getter differs between Hibernate 6 and 7. */
final class EventSessions {

    private static final ClassValue<Method> GETTERS = ClassValues.of(type -> ClassUtils.getMethod(type, "getSession"));

    private EventSessions() {}

    /** Returns null for some events of a stateless session. */
    static @Nullable SharedSessionContractImplementor of(Object event) {
        return (SharedSessionContractImplementor) ReflectionUtils.invokeMethod(GETTERS.get(event.getClass()), event);
    }
}
