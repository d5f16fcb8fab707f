package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.support.BuilderPair;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Raises the default limit of the Jetty clients that Spring Boot builds, 64 connections per host. It sets the client's public
 * properties by name, because the starter is not compiled against Jetty.
 */
public final class JettyBuilders {

    private static final String CONNECTIONS = "maxConnectionsPerDestination";
    private static final Integer DEFAULT_CONNECTIONS = 64;
    private static final String COOKIES = "httpCookieStore";
    private static final String DEFAULT_COOKIE_STORE = "org.eclipse.jetty.http.HttpCookieStore$Default";

    private JettyBuilders() {}

    /** Returns the builders of both clients, for Spring Boot's builder of Jetty's request factories or connectors. */
    public static <B> BuilderPair<B> pair(B builder) {
        AtomicReference<@Nullable Object> cookies = new AtomicReference<>();
        AtomicBoolean started = new AtomicBoolean();
        return new BuilderPair<>(
                customize(builder, client -> {
                    started.set(isStarted(client));
                    cookies.set(cookiesOf(client));
                }),
                customize(builder, client -> {
                    if (!isStarted(client)) {
                        client.setPropertyValue(COOKIES, cookies.get());
                    }
                    if (DEFAULT_CONNECTIONS.equals(client.getPropertyValue(CONNECTIONS))) {
                        client.setPropertyValue(CONNECTIONS, BuilderPair.MAX_CONNECTIONS);
                    }
                }),
                () -> !started.get());
    }

    /** The application's customizers run first and may start the client, which then accepts no other cookie store. */
    private static boolean isStarted(BeanWrapper client) {
        return Boolean.TRUE.equals(client.getPropertyValue("started"));
    }

    /** Creates the store that the client would create when it starts. */
    private static @Nullable Object cookiesOf(BeanWrapper client) {
        if (client.getPropertyValue(COOKIES) == null) {
            Class<?> store = ClassUtils.resolveClassName(
                    DEFAULT_COOKIE_STORE, client.getWrappedClass().getClassLoader());
            client.setPropertyValue(COOKIES, BeanUtils.instantiateClass(store));
        }
        return client.getPropertyValue(COOKIES);
    }

    @SuppressWarnings("unchecked") // The method returns a builder of the same class.
    private static <B> B customize(B builder, Consumer<BeanWrapper> customizer) {
        Method method = ClassUtils.getMethod(builder.getClass(), "withHttpClientCustomizer", Consumer.class);
        Consumer<Object> untyped = client -> customizer.accept(new BeanWrapperImpl(client));
        return (B) Objects.requireNonNull(ReflectionUtils.invokeMethod(method, builder, untyped));
    }
}
