package dev.concordat.participant.internal.adapter.integration;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Implements {@code DistributedLock} with a proxy, because Spring Integration has that interface only since version 7. */
record DistributedLockAdapter(RenewedLock lock) implements InvocationHandler {

    private static final String NAME = "org.springframework.integration.support.locks.DistributedLock";
    private static final ClassLoader LOADER = DistributedLockAdapter.class.getClassLoader();
    private static final @Nullable Class<?> TYPE =
            ClassUtils.isPresent(NAME, LOADER) ? ClassUtils.resolveClassName(NAME, LOADER) : null;

    static Lock adapt(RenewedLock lock) {
        return TYPE == null
                ? lock
                : (Lock) Proxy.newProxyInstance(LOADER, new Class<?>[] {TYPE}, new DistributedLockAdapter(lock));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (ReflectionUtils.isEqualsMethod(method)) {
            return arguments[0] instanceof Proxy other && equals(Proxy.getInvocationHandler(other));
        }
        if (ReflectionUtils.isHashCodeMethod(method)) {
            return lock.name().hashCode();
        }
        if (method.getDeclaringClass() != TYPE) {
            return AopUtils.invokeJoinpointUsingReflection(lock, method, arguments);
        }
        return switch (method.getName()) {
            case "lock" -> {
                lock.withTtl((Duration) arguments[0]).lock();
                yield null;
            }
            case "tryLock" ->
                lock.withTtl((Duration) arguments[1])
                        .tryLock(TimeUnit.NANOSECONDS.convert((Duration) arguments[0]), TimeUnit.NANOSECONDS);
            default -> InvocationHandler.invokeDefault(proxy, method, arguments);
        };
    }
}
