package dev.concordat.participant.internal.feature.tcc;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Interprets what confirm and cancel methods return. As in Seata, {@code false} requests a retry. */
final class HandlerResults {

    private HandlerResults() {}

    /** Rejects a handler whose result may report a failure that the starter cannot recognize. */
    static void verify(TccMethod method) {
        Stream.concat(Stream.ofNullable(method.confirm()), Stream.of(method.cancel()))
                .filter(handler -> !ClassUtils.isVoidType(handler.getReturnType()))
                .filter(handler -> !ClassUtils.isAssignable(boolean.class, handler.getReturnType()))
                .findFirst()
                .ifPresent(handler -> {
                    throw method.invalid(
                            "has the handler " + handler.getName() + ", which returns "
                                    + handler.getReturnType().getSimpleName()
                                    + ". A failure in that result would count as a success",
                            "Return void or boolean from the handler. An exception or false requests a retry.");
                });
    }

    /** Fails the handler's local transaction if the result requests a retry. */
    static void check(Method handler, @Nullable Object result) {
        if (Boolean.FALSE.equals(result)) {
            throw new IllegalStateException(
                    ClassUtils.getQualifiedMethodName(handler) + " returned false, so its work is rolled back");
        }
    }
}
