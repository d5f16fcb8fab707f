package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.support.SpringMember;
import dev.concordat.participant.internal.support.TransparentProxy;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import javax.sql.PooledConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** What JDBC does not expose about the connections of a pool. It uses reflection, because every pool is optional. */
public final class PoolInternals {

    private static final Logger LOG = LoggerFactory.getLogger(PoolInternals.class);

    private static final List<String> PLAIN_PACKAGES = List.of(
            "com.zaxxer.hikari.",
            "org.apache.tomcat.jdbc.",
            "org.apache.commons.dbcp2.",
            "com.alibaba.druid.",
            "com.mchange.",
            "io.agroal.",
            "com.p6spy.",
            "net.ttddyy.dsproxy.");

    private static final List<String> MAY_ROUTE =
            List.of("com.p6spy.", "net.ttddyy.dsproxy.", "com.alibaba.druid.pool.ha.");
    private static final @Nullable Class<?> AGROAL = load("io.agroal.pool.wrapper.ConnectionWrapper");
    private static final @Nullable Class<?> TOMCAT = load("org.apache.tomcat.jdbc.pool.PooledConnection");
    private static final @Nullable Class<?> TOMCAT_INTERCEPTOR = load("org.apache.tomcat.jdbc.pool.JdbcInterceptor");

    private PoolInternals() {}

    private static @Nullable Class<?> load(String name) {
        ClassLoader loader = PoolInternals.class.getClassLoader();
        return ClassUtils.isPresent(name, loader) ? ClassUtils.resolveClassName(name, loader) : null;
    }

    /** Fails for an unsupported version at startup, because the methods below run during cleanup, which must go on. */
    public static void requireSupportedVersions() {
        if (AGROAL != null || TOMCAT != null) {
            List.of(
                            SpringMember.LAZY_TARGET,
                            PoolMember.TOMCAT_DISCARD,
                            PoolMember.AGROAL_HANDLER,
                            PoolMember.AGROAL_FLUSH,
                            PoolMember.PROXY_TARGET,
                            PoolMember.PROXY_DELEGATE)
                    .forEach(LibraryMember::resolve);
        }
    }

    /** Whether a supported pool or logging proxy implements {@code getConnection()}, possibly behind an {@linkplain #isAdvised aspect}. */
    public static boolean isPlainPool(DataSource dataSource) {
        return isImplementedIn(PLAIN_PACKAGES, dataSource);
    }

    /** Whether it is a generated subclass, such as Spring AOP's, which runs other code than that of its package. */
    public static boolean isAdvised(DataSource dataSource) {
        return TransparentProxy.implementationOf(dataSource) != ClassUtils.getUserClass(dataSource);
    }

    /**
     * Whether it is a plain pool whose connections are all alike. A logging proxy may hide a router, and an aspect may choose a
     * tenant, unless {@code aspectsSetNothing}.
     */
    public static boolean isDirectPool(DataSource dataSource, boolean aspectsSetNothing) {
        return isPlainPool(dataSource)
                && (aspectsSetNothing || !isAdvised(dataSource))
                && !isImplementedIn(MAY_ROUTE, dataSource);
    }

    /** Whether Spring or pgjdbc implements {@code getConnection()}. */
    public static boolean isFromSpringOrDriver(DataSource dataSource) {
        return isImplementedIn(List.of("org.springframework.jdbc.", "org.postgresql."), dataSource);
    }

    private static boolean isImplementedIn(List<String> packages, DataSource dataSource) {
        Method method = ReflectionUtils.findMethod(TransparentProxy.implementationOf(dataSource), "getConnection");
        return method != null
                && packages.stream().anyMatch(method.getDeclaringClass().getName()::startsWith);
    }

    /**
     * Whether the connection comes from Tomcat's pool, behind any wrappers. Spring's proxies do not count, because they share
     * their connection, except for the lazy one, which this check does not fetch.
     */
    public static boolean closesPooledConnection(Connection connection) {
        try {
            Object target = isLazy(connection)
                    ? SpringMember.LAZY_TARGET.get(Proxy.getInvocationHandler(connection))
                    : loggingProxyTarget(connection);
            return target instanceof Connection inner
                    ? closesPooledConnection(inner)
                    : !(connection instanceof ConnectionProxy) && isFromTomcat(connection);
        } catch (RuntimeException e) {
            LOG.debug("Could not find the target of a connection proxy", e);
            return false;
        }
    }

    /** Newer versions of Tomcat's pool unwrap to the handle that they lend, and older ones to the class behind it. */
    private static boolean isFromTomcat(Connection connection) {
        if (TOMCAT_INTERCEPTOR == null) {
            return false;
        }
        Object handle = unwrap(connection, PooledConnection.class);
        return (handle != null
                        && Proxy.isProxyClass(handle.getClass())
                        && TOMCAT_INTERCEPTOR.isInstance(Proxy.getInvocationHandler(handle)))
                || unwrap(connection, TOMCAT) != null;
    }

    /**
     * Older versions of Tomcat's pool unwrap to a type although {@code isWrapperFor} denies it. Some other wrappers return
     * their target whatever type is requested.
     */
    private static @Nullable Object unwrap(Connection connection, @Nullable Class<?> type) {
        if (type == null) {
            return null;
        }
        try {
            Object unwrapped = connection.unwrap(type);
            return type.isInstance(unwrapped) ? unwrapped : null;
        } catch (SQLException anotherPool) {
            return null;
        }
    }

    private static boolean isLazy(Connection connection) {
        return Proxy.isProxyClass(connection.getClass())
                && Proxy.getInvocationHandler(connection).getClass().getEnclosingClass()
                        == LazyConnectionDataSourceProxy.class;
    }

    /** By default, Agroal and older versions of Tomcat's pool lend a closed connection again and again. */
    static void markForEviction(Connection connection) {
        if (AGROAL == null && TOMCAT == null) {
            return;
        }
        try {
            Connection pooled = withoutProxies(connection);
            if (AGROAL != null && AGROAL.isInstance(pooled)) {
                PoolMember.AGROAL_FLUSH.get(PoolMember.AGROAL_HANDLER.get(pooled));
            } else {
                PoolMember.TOMCAT_DISCARD.get(unwrap(pooled, TOMCAT), true);
            }
        } catch (RuntimeException e) {
            LOG.debug("Could not mark a connection for eviction from its pool", e);
        }
    }

    /** {@code unwrap} would skip the pool's own wrapper. */
    private static Connection withoutProxies(Connection connection) {
        if (connection instanceof ConnectionProxy proxy) {
            return withoutProxies(proxy.getTargetConnection());
        }
        Connection logged = loggingProxyTarget(connection);
        return logged == null ? connection : withoutProxies(logged);
    }

    private static @Nullable Connection loggingProxyTarget(Connection connection) {
        LibraryMember target =
                PoolMember.PROXY_TARGET.belongsTo(connection) ? PoolMember.PROXY_TARGET : PoolMember.PROXY_DELEGATE;
        return target.belongsTo(connection) ? (Connection) target.get(connection) : null;
    }
}
