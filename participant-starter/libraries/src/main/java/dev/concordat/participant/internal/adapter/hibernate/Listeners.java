package dev.concordat.participant.internal.adapter.hibernate;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.event.service.spi.DuplicationStrategy;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds and wraps the event listeners of a session factory that is in use. */
final class Listeners {

    private static final DuplicationStrategy REPLACEMENT = new DuplicationStrategy() {
        @Override
        @SuppressWarnings("ReferenceEquality") // Exactly that listener is replaced.
        public boolean areMatch(Object added, Object original) {
            Wrapper wrapper = wrapperOf(added);
            return wrapper != null && wrapper.listener() == original;
        }

        @Override
        public Action getAction() {
            return Action.REPLACE_ORIGINAL;
        }
    };

    /** Runs in place of a listener's method that receives an event. */
    interface Advice {
        void onEvent(Object listener, Method method, Object event);
    }

    private record Wrapper(Object listener, Advice advice) implements InvocationHandler {
        @Override
        @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
        public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
            if (method.getReturnType() == void.class) {
                advice.onEvent(listener, method, arguments[0]);
                return null;
            }
            // The public listener interfaces inherit requiresPostCommitHandling from one that is not public.
            ReflectionUtils.makeAccessible(method);
            return method.getName().equals("equals")
                    ? proxy == arguments[0]
                    : ReflectionUtils.invokeMethod(method, listener, arguments);
        }
    }

    private Listeners() {}

    static boolean contains(EventListenerRegistry registry, EventType<?> type, Class<?> listener) {
        return of(registry.getEventListenerGroup(type)).stream().anyMatch(listener::isInstance);
    }

    /** Replaces each matching listener that is not wrapped yet, atomically and in its position. */
    static <T> void wrap(EventListenerRegistry registry, EventType<T> type, Predicate<Object> matches, Advice advice) {
        EventListenerGroup<T> group = registry.getEventListenerGroup(type);
        for (T listener : of(group)) {
            if (wrapperOf(listener) == null && matches.test(listener)) {
                group.addDuplicationStrategy(REPLACEMENT);
                group.appendListener(type.baseListenerInterface().cast(proxy(listener, advice)));
            }
        }
    }

    /** Hibernate rejects two listeners of one class, so each proxy has a class loader of its own. */
    private static Object proxy(Object listener, Advice advice) {
        Class<?>[] interfaces = ClassUtils.getAllInterfacesAsSet(listener).stream()
                .flatMap(Listeners::eventInterfaces)
                .distinct()
                .toArray(Class<?>[]::new);
        return Proxy.newProxyInstance(
                new ClassLoader(EventType.class.getClassLoader()) {}, interfaces, new Wrapper(listener, advice));
    }

    private static Stream<Class<?>> eventInterfaces(Class<?> type) {
        return type.getPackageName().equals(EventType.class.getPackageName()) && Modifier.isPublic(type.getModifiers())
                ? Stream.of(type)
                : Stream.of(type.getInterfaces()).flatMap(Listeners::eventInterfaces);
    }

    private static @Nullable Wrapper wrapperOf(Object listener) {
        return Proxy.isProxyClass(listener.getClass())
                        && Proxy.getInvocationHandler(listener) instanceof Wrapper wrapper
                ? wrapper
                : null;
    }

    private static <T> List<T> of(EventListenerGroup<T> group) {
        List<T> listeners = new ArrayList<>(0);
        group.fireEventOnEachListener(listeners, (listener, list) -> list.add(listener));
        return listeners;
    }
}
