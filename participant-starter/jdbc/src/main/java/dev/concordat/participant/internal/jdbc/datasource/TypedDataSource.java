package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.ConnectionSupplier;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.embedded.RefusingDataSource;
import dev.concordat.participant.internal.support.Closing;
import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.io.Closeable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.sql.PooledConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Gives the starter's wrapper of a DataSource bean that bean's class, or else its interfaces, so that it can be injected by
 * them. Connections come from the wrapper, and all other methods run on the application's object.
 */
public final class TypedDataSource implements InvocationHandler {

    private static final Logger LOG = LoggerFactory.getLogger(TypedDataSource.class);

    /** Interfaces that no application injects, or that would reveal the target. */
    private static final String TECHNICAL = "(javax?|org\\.springframework\\.(aop|cglib|core))\\..*";

    private final DataSource wrapper;
    private final DataSource target;
    private final boolean keepsClass;

    /** Each lookup would copy the method and repeat its access check. The proxy's class limits the entries. */
    private final Map<Method, Optional<Method>> standardMethods = new ConcurrentHashMap<>();

    private TypedDataSource(DataSource wrapper, DataSource target) {
        this.wrapper = wrapper;
        this.target = target;
        // Spring's transaction managers replace a transaction-aware proxy with its target, which does not enlist.
        this.keepsClass = TransparentProxy.keepsClassOf(target)
                && allowsWrappedConnections(target.getClass())
                && !hasPublicFields(target.getClass())
                && !(target instanceof TransactionAwareDataSourceProxy);
    }

    /** Returns the bean to expose for an {@link EnlistingDataSource} or {@link RefusingDataSource} around {@code target}. */
    static DataSource of(DataSource wrapper, DataSource target) {
        try {
            return new TypedDataSource(wrapper, target).createProxy();
        } catch (RuntimeException | LinkageError e) {
            // The class may be sealed or signed, or belong to the application server.
            LOG.debug("A DataSource can be injected only as DataSource, type={}", target.getClass(), e);
            return wrapper;
        }
    }

    /** Returns the starter's wrapper behind a result of {@link #of}, and any other DataSource unchanged. */
    public static DataSource untyped(DataSource bean) {
        return TransparentProxy.handlerOf(bean) instanceof TypedDataSource typed ? typed.wrapper : bean;
    }

    /** Whether the bean is one of the starter's wrappers, with or without the application's types. */
    static boolean isWrapper(DataSource bean) {
        return untyped(bean) instanceof EnlistingDataSource || untyped(bean) instanceof RefusingDataSource;
    }

    private DataSource createProxy() {
        Class<?> type = ClassUtils.getUserClass(target);
        if (keepsClass) {
            return (DataSource) TransparentProxy.opaque(type, type, List.of(DataSource.class, Closeable.class), this);
        }
        List<Class<?>> interfaces = new ArrayList<>(ClassUtils.getAllInterfacesForClassAsSet(type));
        interfaces.removeIf(candidate -> !canImplement(candidate, type));
        if (interfaces.isEmpty()) {
            return wrapper;
        }
        interfaces.add(Closeable.class);
        return (DataSource) TransparentProxy.opaque(
                Proxy.isProxyClass(type) ? interfaces.get(0) : type, DelegatingDataSource.class, interfaces, this);
    }

    private static boolean canImplement(Class<?> candidate, Class<?> neighbour) {
        return !candidate.getName().matches(TECHNICAL)
                && !candidate.isAssignableFrom(DelegatingDataSource.class)
                && (Modifier.isPublic(candidate.getModifiers())
                        || candidate.getPackageName().equals(neighbour.getPackageName()))
                && allowsWrappedConnections(candidate);
    }

    /** A proxy's own fields are empty, and a write to them would not reach the target. */
    private static boolean hasPublicFields(Class<?> type) {
        return Stream.of(type.getFields()).anyMatch(field -> !Modifier.isStatic(field.getModifiers()));
    }

    /** Druid's methods return its own class of connection, which the starter's cannot extend. */
    private static boolean allowsWrappedConnections(Class<?> type) {
        return Stream.of(type.getMethods())
                .map(Method::getReturnType)
                .noneMatch(result -> result != Connection.class && Connection.class.isAssignableFrom(result));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a DataSource is the key of its transaction's resources
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws SQLException {
        if (ReflectionUtils.isEqualsMethod(method)) {
            return proxy == arguments[0];
        }
        if (ReflectionUtils.isHashCodeMethod(method)) {
            return System.identityHashCode(proxy);
        }
        Method standard = standardMethods
                .computeIfAbsent(method, TypedDataSource::findStandard)
                .orElse(null);
        if (standard != null) {
            Object result = call(wrapper, standard, arguments);
            return result == wrapper && ((Class<?>) arguments[0]).isInstance(proxy) && !unwrapsFurther()
                    ? proxy
                    : result;
        }
        Class<?> owner = method.getDeclaringClass();
        if (owner.isInstance(wrapper) && !(keepsClass && owner.isInstance(target))) {
            return call(wrapper, method, arguments);
        }
        if (method.getReturnType() == Connection.class) {
            return wrap(() -> (Connection) Objects.requireNonNull(call(target, method, arguments)));
        }
        refuseIfUnenlisted(method);
        Object result = call(target, method, arguments);
        return result == target && method.getReturnType().isInstance(proxy) ? proxy : result;
    }

    private static Optional<Method> findStandard(Method method) {
        return Optional.ofNullable(
                ClassUtils.getMethodIfAvailable(DataSource.class, method.getName(), method.getParameterTypes()));
    }

    /** Spring Boot unwraps a decorator such as P6Spy's to copy its pool's settings, and can continue only through the wrapper. */
    @SuppressWarnings("ReferenceEquality")
    private boolean unwrapsFurther() throws SQLException {
        return DataSourceChain.isWrapperFor(target, DataSource.class) && target.unwrap(DataSource.class) != target;
    }

    private Connection wrap(ConnectionSupplier source) throws SQLException {
        return wrapper instanceof EnlistingDataSource enlisting
                ? enlisting.borrowFrom(source)
                : ((RefusingDataSource) wrapper).wrap(source.get());
    }

    /** Tomcat's pool also lends connections inside other objects. */
    private static void refuseIfUnenlisted(Method method) {
        if (PooledConnection.class.isAssignableFrom(method.getReturnType())
                || method.getName().equals("getConnectionAsync")) {
            BranchScope.current().ifPresent(scope -> {
                throw Guards.refuse(
                        scope.transaction(),
                        "a connection from " + method.getName() + "() cannot participate. Use getConnection()");
            });
        }
    }

    private static @Nullable Object call(Object receiver, Method method, Object[] arguments) {
        try {
            return AopUtils.invokeJoinpointUsingReflection(receiver, method, arguments);
        } catch (Throwable failure) {
            throw Closing.<RuntimeException>rethrow(failure);
        }
    }
}
