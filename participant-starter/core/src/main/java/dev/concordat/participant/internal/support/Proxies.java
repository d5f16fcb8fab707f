package dev.concordat.participant.internal.support;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Creates JDK proxies, each of which equals only itself. */
public final class Proxies {

    private Proxies() {}

    @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
    public static <T> T of(Class<T> type, InvocationHandler handler) {
        InvocationHandler withIdentity = (proxy, method, arguments) -> ReflectionUtils.isEqualsMethod(method)
                ? proxy == arguments[0]
                : handler.invoke(proxy, method, arguments);
        return type.cast(Proxy.newProxyInstance(Proxies.class.getClassLoader(), new Class<?>[] {type}, withIdentity));
    }

    /** Calls the target's method, and throws its exception unwrapped. */
    public static @Nullable Object forward(Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
