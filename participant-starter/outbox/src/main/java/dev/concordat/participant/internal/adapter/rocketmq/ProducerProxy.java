package dev.concordat.participant.internal.adapter.rocketmq;

import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.UndeclaredExceptions;
import java.util.Set;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;

/** Applies an advice to the sends of a {@code DefaultMQProducer}, which has no hook that could withhold a message. */
record ProducerProxy(Object producer, MethodInterceptor advice) implements MethodInterceptor {

    private static final Set<String> SENDS =
            Set.of("send", "sendOneway", "sendDirect", "sendByAccumulator", "sendMessageInTransaction", "request");

    static Object create(Object producer, MethodInterceptor advice) {
        return TransparentProxy.ofClass(producer, new ProducerProxy(producer, advice), UndeclaredExceptions::record);
    }

    /** Returns the producer behind such a proxy, and any other one as it is. */
    static Object unwrap(Object producer) {
        if (producer instanceof Advised advised) {
            for (Advisor advisor : advised.getAdvisors()) {
                if (advisor.getAdvice() instanceof ProducerProxy proxy) {
                    return proxy.producer();
                }
            }
        }
        return producer;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        return SENDS.contains(call.getMethod().getName()) ? advice.invoke(call) : call.proceed();
    }
}
