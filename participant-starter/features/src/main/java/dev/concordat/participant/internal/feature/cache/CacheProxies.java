package dev.concordat.participant.internal.feature.cache;

import dev.concordat.participant.internal.support.ClassValues;
import dev.concordat.participant.internal.support.TransparentProxy;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.core.serializer.support.SerializationDelegate;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Creates proxies that have the class of their cache, because applications and Spring Boot's metrics cast caches. Spring's
 * caches have final getters, so the constructor of Spring's class gives the proxy the same name and store.
 */
final class CacheProxies {

    static final String SPRING_CACHES = "org.springframework.cache.";

    private static final ClassValue<Boolean> EXTENSIBLE =
            ClassValues.of(type -> hasFinalMethodsOnlyIn(type, SPRING_CACHES));

    private CacheProxies() {}

    /** Whether a subclass can be generated whose final methods are all declared in a package with this prefix. */
    static boolean hasFinalMethodsOnlyIn(Class<?> type, String prefix) {
        return !Modifier.isFinal(type.getModifiers())
                && type.getSigners() == null
                && finalMethodOwners(type).allMatch(owner -> owner.getName().startsWith(prefix));
    }

    private static Stream<Class<?>> finalMethodOwners(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> Modifier.isFinal(method.getModifiers()))
                // The language requires these to be final. Cache2k's manager has one, for its setup.
                .filter(method -> !method.isAnnotationPresent(SafeVarargs.class))
                .<Class<?>>map(Method::getDeclaringClass)
                .filter(owner -> owner != Object.class);
    }

    static Cache create(Cache target, MethodInterceptor advice) {
        if (!EXTENSIBLE.get(target.getClass())) {
            return (Cache) TransparentProxy.ofInterfaces(target, advice, undeclared -> {});
        }
        return (Cache)
                (target instanceof AbstractValueAdaptingCache adapting
                        ? TransparentProxy.ofInitializedClass(target, advice, type -> instantiate(type, adapting))
                        : TransparentProxy.ofClass(target, advice, undeclared -> {}));
    }

    /** Runs only the constructor of Spring's class, because those of its subclasses may have side effects. */
    private static Object instantiate(Class<?> proxyClass, AbstractValueAdaptingCache target) {
        Class<?> base = target.getClass();
        while (!base.getName().startsWith(SPRING_CACHES)) {
            base = base.getSuperclass();
        }
        List<Object> state = stateOf(target);
        Constructor<?> constructor = Stream.of(base.getDeclaredConstructors())
                .filter(candidate -> (candidate.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0)
                .filter(candidate -> argumentsOf(candidate, state).length == candidate.getParameterCount())
                .max(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow();
        try {
            return inherit(proxyClass, constructor).newInstance(argumentsOf(constructor, state));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "Could not create the proxy of cache '" + target.getName()
                            + "'. Add the module jdk.unsupported to the Java runtime",
                    e);
        }
    }

    private static Constructor<?> inherit(Class<?> proxyClass, Constructor<?> constructor)
            throws ReflectiveOperationException {
        // The JDK exports this class for serialization libraries, but the compiler warns about any reference to it.
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        return (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(factory.getMethod("getReflectionFactory").invoke(null), proxyClass, constructor);
    }

    private static Object[] argumentsOf(Constructor<?> constructor, List<Object> state) {
        return Stream.of(constructor.getParameterTypes())
                .flatMap(type -> state.stream()
                        .filter(value -> ClassUtils.isAssignableValue(type, value))
                        .limit(1))
                .toArray();
    }

    private static List<Object> stateOf(AbstractValueAdaptingCache cache) {
        List<Object> state = new ArrayList<>(List.of(cache.getName(), cache.isAllowNullValues()));
        if (cache instanceof ConcurrentMapCache map && map.isStoreByValue()) {
            state.add(new SerializationDelegate(CacheProxies.class.getClassLoader()));
        }
        asyncCacheOf(cache)
                .or(() -> Optional.ofNullable(cache.getNativeCache()))
                .ifPresent(state::add);
        return state;
    }

    /** Returns the store of a {@code CaffeineCache} in asynchronous mode. In the other mode, the getter throws. */
    private static Optional<Object> asyncCacheOf(Cache cache) {
        try {
            return Optional.ofNullable(ClassUtils.getMethodIfAvailable(cache.getClass(), "getAsyncCache"))
                    .map(getter -> ReflectionUtils.invokeMethod(getter, cache));
        } catch (IllegalStateException synchronous) {
            return Optional.empty();
        }
    }
}
