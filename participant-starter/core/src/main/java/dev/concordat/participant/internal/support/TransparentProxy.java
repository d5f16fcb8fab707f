package dev.concordat.participant.internal.support;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.SpringProxy;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.cglib.core.CodeGenerationException;
import org.springframework.cglib.proxy.Callback;
import org.springframework.cglib.proxy.CallbackFilter;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.MethodProxy;
import org.springframework.cglib.proxy.NoOp;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Creates proxies that pass every exception on unchanged. Those of the JDK and of Spring AOP wrap a checked exception that
 * the method does not declare, as Kotlin code and {@code @SneakyThrows} throw it. These report it to {@code onUndeclared}.
 */
public final class TransparentProxy {

    /** Messages that name a call site skip the frames of classes with Spring's tag. */
    public static final String TAG = "$$SpringCGLIB$$Concordat";

    private static final SpringObjenesis OBJENESIS = new SpringObjenesis();
    private static final CallbackFilter SKIP_FINALIZER =
            method -> method.getName().equals("finalize") ? 1 : 0;
    private static final ClassValue<Class<?>> OF_INTERFACE = ClassValues.of(type -> generate(type, Object.class, type));
    private static final ClassValue<Class<?>> OF_CLASS =
            ClassValues.of(type -> generate(type, type, SpringProxy.class, Advised.class));

    private static final ClassValue<Class<?>> OF_ALL_INTERFACES = ClassValues.of(type -> {
        Set<Class<?>> interfaces = new LinkedHashSet<>(ClassUtils.getAllInterfacesForClassAsSet(type));
        interfaces.addAll(List.of(SpringProxy.class, Advised.class));
        return generate(type, Object.class, interfaces.toArray(Class<?>[]::new));
    });

    private TransparentProxy() {}

    /** Returns a proxy of a library's interface. */
    public static Object of(Class<?> type, InvocationHandler handler, Consumer<Throwable> onUndeclared) {
        return attach(OBJENESIS.newInstance(OF_INTERFACE.get(type)), onUndeclared, handler);
    }

    /** Whether this is a proxy with a handler of this class. */
    public static boolean hasHandler(Object candidate, Class<? extends InvocationHandler> type) {
        return type.isInstance(handlerOf(candidate));
    }

    /** Returns null unless this is one of these proxies. */
    public static @Nullable InvocationHandler handlerOf(@Nullable Object candidate) {
        return candidate instanceof Factory proxy && proxy.getCallback(0) instanceof Dispatcher dispatcher
                ? dispatcher.handler()
                : null;
    }

    /**
     * Returns the class whose code the object runs. {@code DataSourceBuilder.derivedFrom} instantiates the class of a proxy,
     * and that instance has no handler.
     */
    public static Class<?> implementationOf(Object candidate) {
        Class<?> type = candidate.getClass();
        return candidate instanceof Factory copy && copy.getCallback(0) == null ? ClassUtils.getUserClass(type) : type;
    }

    /** Returns a proxy that reveals no target to Spring. Its class is defined in the package of {@code neighbour}. */
    public static Object opaque(
            Class<?> neighbour, Class<?> superclass, List<Class<?>> interfaces, InvocationHandler handler) {
        return attach(
                OBJENESIS.newInstance(
                        generate(neighbour, TAG + "Opaque", superclass, interfaces.toArray(Class<?>[]::new))),
                undeclared -> {},
                handler);
    }

    /** Whether {@link #ofClass} is safe for the class. A proxy has empty fields, which a final method would read. */
    public static boolean canExtend(Class<?> type) {
        return !Modifier.isFinal(type.getModifiers())
                && type.getSigners() == null
                && Stream.of(type.getMethods())
                        .noneMatch(method ->
                                Modifier.isFinal(method.getModifiers()) && method.getDeclaringClass() != Object.class);
    }

    /** Like {@link #canExtend}, for a bean that may be a proxy itself, or have only private constructors. */
    public static boolean keepsClassOf(Object bean) {
        Class<?> type = AopUtils.isAopProxy(bean) ? AopUtils.getTargetClass(bean) : implementationOf(bean);
        return !Modifier.isFinal(bean.getClass().getModifiers())
                && Stream.of(type.getDeclaredConstructors())
                        .anyMatch(constructor -> !Modifier.isPrivate(constructor.getModifiers()))
                && Stream.of(type.getMethods())
                        .filter(method -> method.getDeclaringClass() != Object.class)
                        .map(Method::getModifiers)
                        .noneMatch(modifiers -> Modifier.isFinal(modifiers) && !Modifier.isStatic(modifiers));
    }

    /** Returns a proxy of the target's class, which Spring takes for one of its own. */
    public static Object ofClass(Object target, MethodInterceptor advice, Consumer<Throwable> onUndeclared) {
        return advise(target, true, advice, onUndeclared, OBJENESIS::newInstance);
    }

    /** Like {@link #ofClass}, for a class whose final methods read fields. {@code instantiator} initializes those. */
    public static Object ofInitializedClass(
            Object target, MethodInterceptor advice, Function<Class<?>, Object> instantiator) {
        return advise(target, true, advice, undeclared -> {}, instantiator);
    }

    /** Like {@link #ofClass}, for a class that cannot be extended: the proxy has only the target's interfaces. */
    public static Object ofInterfaces(Object target, MethodInterceptor advice, Consumer<Throwable> onUndeclared) {
        return advise(target, false, advice, onUndeclared, OBJENESIS::newInstance);
    }

    @SuppressWarnings("ReferenceEquality")
    private static Object advise(
            Object target,
            boolean ofClass,
            MethodInterceptor advice,
            Consumer<Throwable> onUndeclared,
            Function<Class<?>, Object> instantiator) {
        ProxyFactory config = new ProxyFactory(target);
        config.setProxyTargetClass(ofClass);
        config.addAdvice(advice);
        Class<?> type = target.getClass();
        Class<?> generated;
        try {
            generated = isGenerated(type) ? null : (ofClass ? OF_CLASS : OF_ALL_INTERFACES).get(type);
        } catch (CodeGenerationException | IllegalArgumentException unsuitable) {
            generated = null;
        }
        if (generated == null) {
            return ofClass ? config.getProxy(type.getClassLoader()) : config.getProxy();
        }
        return attach(instantiator.apply(generated), onUndeclared, (proxy, method, arguments) -> {
            if (method.getDeclaringClass().isInterface()
                    && method.getDeclaringClass().isAssignableFrom(Advised.class)) {
                return AopUtils.invokeJoinpointUsingReflection(config, method, arguments);
            }
            if (AopUtils.isEqualsMethod(method) && arguments[0] == proxy) {
                return true;
            }
            List<Object> chain = config.getInterceptorsAndDynamicInterceptionAdvice(method, type);
            Object result = new ReflectiveMethodInvocation(proxy, target, method, arguments, type, chain) {}.proceed();
            return result == target
                            && method.getReturnType().isInstance(proxy)
                            && !method.getName().equals("unwrap")
                    ? proxy
                    : result;
        });
    }

    /** Spring knows how to proxy its own proxies and other generated classes. */
    private static boolean isGenerated(Class<?> type) {
        return Proxy.isProxyClass(type) || type.getName().contains(ClassUtils.CGLIB_CLASS_SEPARATOR);
    }

    private static Class<?> generate(Class<?> neighbour, Class<?> superclass, Class<?>... interfaces) {
        return generate(neighbour, TAG, superclass, interfaces);
    }

    private static Class<?> generate(Class<?> neighbour, String tag, Class<?> superclass, Class<?>[] interfaces) {
        Enhancer enhancer = new Enhancer();
        enhancer.setClassLoader(neighbour.getClassLoader());
        enhancer.setNamingPolicy((prefix, source, key, taken) -> {
            String name = neighbour.getName() + tag;
            while (taken.evaluate(name)) {
                name += "$";
            }
            return name;
        });
        // Another copy of the starter, as after a DevTools restart, may have defined the class already.
        enhancer.setAttemptLoad(true);
        enhancer.setSuperclass(superclass);
        // After the superclass, which would replace it.
        enhancer.setContextClass(neighbour);
        enhancer.setInterfaces(interfaces);
        enhancer.setCallbackFilter(SKIP_FINALIZER);
        enhancer.setCallbackTypes(new Class<?>[] {org.springframework.cglib.proxy.MethodInterceptor.class, NoOp.class});
        return enhancer.createClass();
    }

    private static Object attach(Object instance, Consumer<Throwable> onUndeclared, InvocationHandler handler) {
        Factory proxy = (Factory) instance;
        proxy.setCallbacks(new Callback[] {new Dispatcher(handler, onUndeclared), NoOp.INSTANCE});
        return proxy;
    }

    private record Dispatcher(InvocationHandler handler, Consumer<Throwable> onUndeclared)
            implements org.springframework.cglib.proxy.MethodInterceptor {

        @Override
        public Object intercept(Object proxy, Method method, Object[] arguments, MethodProxy unused) throws Throwable {
            try {
                return handler.invoke(proxy, method, arguments);
            } catch (RuntimeException | Error unchecked) {
                throw unchecked;
            } catch (Throwable checked) {
                if (!ReflectionUtils.declaresException(method, checked.getClass())) {
                    onUndeclared.accept(checked);
                }
                throw checked;
            }
        }
    }
}
