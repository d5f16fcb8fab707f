package dev.concordat.participant.internal.initiator;

import dev.concordat.participant.GlobalTransactionContext;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps a listener with an idempotency key from acknowledging its own message. It would do so before the commit, and never
 * for a duplicate, which does not run it. Types are matched by name, because their libraries are optional.
 */
final class ManualAcknowledgments {

    private static final String KAFKA = "org.springframework.kafka.support.Acknowledgment";
    private static final String RABBIT = "com.rabbitmq.client.Channel";
    private static final String ACKNOWLEDGE = "acknowledge";
    private static final Set<String> REJECTED = Set.of("nack", "basicAck", "basicNack", "basicReject");

    private ManualAcknowledgments() {}

    /** Runs the method with arguments through which it cannot acknowledge. */
    static @Nullable Object proceed(MethodInvocation call) throws Throwable {
        Class<?>[] types = call.getMethod().getParameterTypes();
        @Nullable Object[] arguments = call.getArguments();
        @Nullable Object[] originals = arguments.clone();
        for (int i = 0; i < types.length; i++) {
            Object argument = arguments[i];
            if (argument != null
                    && (types[i].getName().equals(KAFKA) || types[i].getName().equals(RABBIT))) {
                arguments[i] =
                        Proxy.newProxyInstance(types[i].getClassLoader(), new Class<?>[] {types[i]}, guard(argument));
            }
        }
        try {
            return call.proceed();
        } finally {
            System.arraycopy(originals, 0, arguments, 0, arguments.length);
        }
    }

    /** Acknowledges the Kafka record of a call whose key has committed, now or earlier. */
    static void acknowledge(MethodInvocation call) {
        Class<?>[] types = call.getMethod().getParameterTypes();
        for (int i = 0; i < types.length; i++) {
            Object argument = call.getArguments()[i];
            if (argument != null && types[i].getName().equals(KAFKA)) {
                ReflectionUtils.invokeMethod(ClassUtils.getMethod(types[i], ACKNOWLEDGE), argument);
            }
        }
    }

    private static InvocationHandler guard(Object target) {
        return (proxy, method, arguments) -> {
            if (REJECTED.contains(method.getName())) {
                throw reject(method);
            }
            return method.getName().equals(ACKNOWLEDGE)
                    ? null
                    : AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
        };
    }

    /** Also aborts the transaction, because such listeners often catch all exceptions. */
    private static IllegalStateException reject(Method method) {
        String message = method.getDeclaringClass().getSimpleName() + "." + method.getName()
                + " cannot be called in a method with an idempotency key, because its transaction is not decided yet."
                + " Let the container acknowledge and throw to reject a message, or move the key to a bean that the listener calls";
        GlobalTransactionContext.current().ifPresent(transaction -> transaction.setRollbackOnly(message));
        return new IllegalStateException(message);
    }
}
