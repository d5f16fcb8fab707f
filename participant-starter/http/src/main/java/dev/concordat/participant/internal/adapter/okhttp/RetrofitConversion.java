package dev.concordat.participant.internal.adapter.okhttp;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Determines whether Retrofit will fail to convert a response, by running the method's converter on a copy of the body.
 * Retrofit converts after the last interceptor and is rarely a bean, so only the request's tag leads to the converter.
 */
final class RetrofitConversion {

    private static final Set<Integer> WITHOUT_BODY = Set.of(204, 205);
    private static final @Nullable Class<?> TAG = load("retrofit2.Invocation");
    private static final @Nullable Class<?> CONVERTER = load("retrofit2.Converter");

    private RetrofitConversion() {}

    private static @Nullable Class<?> load(String name) {
        ClassLoader loader = RetrofitConversion.class.getClassLoader();
        return ClassUtils.isPresent(name, loader) ? ClassUtils.resolveClassName(name, loader) : null;
    }

    /** Returns the converter's exception. Runs {@code onUnknown} if this version of Retrofit does not reveal the converter. */
    static Optional<Throwable> tryOn(Request request, Response response, Runnable onUnknown) throws IOException {
        Object invocation = TAG == null ? null : request.tag(TAG);
        if (CONVERTER == null
                || invocation == null
                || !response.isSuccessful()
                || WITHOUT_BODY.contains(response.code())) {
            return Optional.empty();
        }
        Object converter = converterOf(invocation);
        if (converter == null) {
            onUnknown.run();
        } else if (!converter.getClass().getName().startsWith("retrofit2.BuiltInConverters")) {
            try {
                CONVERTER.getMethod("convert", Object.class).invoke(converter, response.peekBody(Long.MAX_VALUE));
            } catch (InvocationTargetException e) {
                return Optional.of(e.getTargetException());
            } catch (ReflectiveOperationException e) {
                onUnknown.run();
            }
        }
        return Optional.empty();
    }

    private static @Nullable Object converterOf(Object invocation) {
        try {
            Object service = OkHttpMember.RETROFIT_SERVICE.get(invocation);
            Object handler = service != null && Proxy.isProxyClass(service.getClass())
                    ? Proxy.getInvocationHandler(service)
                    : null;
            return OkHttpMember.RETROFIT_METHODS.get(OkHttpMember.RETROFIT_INSTANCE.get(handler))
                            instanceof Map<?, ?> methods
                    ? OkHttpMember.RETROFIT_CONVERTER.get(methods.get(OkHttpMember.RETROFIT_METHOD.get(invocation)))
                    : null;
        } catch (IllegalStateException unsupported) {
            return null;
        }
    }
}
