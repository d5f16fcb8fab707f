package dev.concordat.participant.internal.feature.tcc;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/** Interprets what confirm and cancel methods return. As in Seata, {@code false} requests a retry. */
final class HandlerResults {

    private static final Logger LOG = LoggerFactory.getLogger(HandlerResults.class);

    private HandlerResults() {}

    /** Warns about the handlers whose result has no effect. */
    static void report(TccMethod method) {
        Stream.concat(Stream.ofNullable(method.confirm()), Stream.of(method.cancel()))
                .filter(handler -> !ClassUtils.isVoidType(handler.getReturnType()))
                .filter(handler -> !ClassUtils.isAssignable(boolean.class, handler.getReturnType()))
                .forEach(handler -> LOG.warn(
                        "The result of a TCC or saga handler is ignored. Throw an exception or return false to request a retry,"
                                + " handler={}, returns={}",
                        ClassUtils.getQualifiedMethodName(handler),
                        handler.getReturnType().getSimpleName()));
    }

    /** Fails the handler's local transaction if the result requests a retry. */
    static void check(Method handler, @Nullable Object result) {
        if (Boolean.FALSE.equals(result)) {
            throw new IllegalStateException(
                    ClassUtils.getQualifiedMethodName(handler) + " returned false, so its work is rolled back");
        }
    }
}
