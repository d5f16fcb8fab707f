package dev.concordat.participant.internal.adapter.jdkhttp;

import dev.concordat.participant.internal.support.Closing;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.http.HttpClient;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Calls the public methods that {@link HttpClient} has since Java 21, from code that is compiled for Java 17. */
public final class JdkClientLifecycle {

    private JdkClientLifecycle() {}

    /** Returns the method's result, or null if this Java version lacks it. Its exception is thrown unchanged. */
    public static @Nullable Object invoke(HttpClient client, String name, Object... arguments) {
        Class<?>[] types = Arrays.stream(arguments).map(Object::getClass).toArray(Class<?>[]::new);
        Method method = ClassUtils.getMethodIfAvailable(HttpClient.class, name, types);
        try {
            return method == null ? null : method.invoke(client, arguments);
        } catch (InvocationTargetException e) {
            throw Closing.<RuntimeException>rethrow(e.getTargetException());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("Cannot call HttpClient." + name, e);
        }
    }
}
