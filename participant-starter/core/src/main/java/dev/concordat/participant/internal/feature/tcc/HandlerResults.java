package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.internal.support.Recommended;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/**
 * Interprets what confirm and cancel methods return. In Seata {@code false} requests a retry, but a released handler may
 * return it for "nothing to do", and would then never finish.
 *
 * @param retriesOnFalse whether this service has {@code concordat.single-transaction}
 */
public record HandlerResults(boolean retriesOnFalse) {

    private static final Logger LOG = LoggerFactory.getLogger(HandlerResults.class);

    /** Warns about the handlers whose result has no effect. */
    void report(TccMethod method) {
        Stream.concat(Stream.ofNullable(method.confirm()), Stream.of(method.cancel()))
                .filter(handler -> !ClassUtils.isVoidType(handler.getReturnType()))
                .filter(handler -> !retriesOnFalse || !ClassUtils.isAssignable(boolean.class, handler.getReturnType()))
                .forEach(handler -> LOG.warn(
                        "The result of a TCC or saga handler is ignored. Throw an exception to request a retry, or set "
                                + Recommended.SINGLE_TRANSACTION
                                + ", with which false requests one, handler={}, returns={}",
                        ClassUtils.getQualifiedMethodName(handler),
                        handler.getReturnType().getSimpleName()));
    }

    /** Fails the handler's local transaction if the result requests a retry. */
    void check(Method handler, @Nullable Object result) {
        if (!Boolean.FALSE.equals(result)) {
            return;
        }
        String name = ClassUtils.getQualifiedMethodName(handler);
        if (retriesOnFalse) {
            throw new IllegalStateException(name + " returned false, so its work is rolled back");
        }
        LOG.warn(
                "A TCC or saga handler returned false, and its branch is finished without a retry. Throw an exception to"
                        + " request one, or set " + Recommended.SINGLE_TRANSACTION + ", handler={}",
                name);
    }
}
