package dev.concordat.participant.internal.jdbc.pool;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.util.ClassUtils;

/** The adapter for one kind of connection pool. Only the adapter of a library that is present is loaded. Thread-safe. */
public interface ApplicationPool {

    /** The supported pools, for messages. */
    String SUPPORTED = "HikariCP, Tomcat's pool, DBCP2, Druid, c3p0 or Agroal";

    /** Returns the pool itself, without wrappers. */
    DataSource pool();

    /** Returns how the pool would open its next connection. Does not connect. */
    Login login();

    /** Returns the maximum number of connections; not positive if there is no limit. */
    int size();

    /** Whether the application has closed the pool; false if the pool does not show that. */
    boolean isClosed();

    /** Closes the pool. */
    default void close() throws Exception {
        ((AutoCloseable) pool()).close();
    }

    /** Returns the age at which connections are replaced; zero if the pool has no such setting. */
    default Duration maxLifetime() {
        return Duration.ZERO;
    }

    /** Returns the interval at which idle connections are pinged; zero if it is unknown, or they are not. */
    default Duration keepalive() {
        return Duration.ZERO;
    }

    /** Returns how long a request may wait for a connection. */
    default Duration connectionTimeout() {
        return Duration.ofSeconds(30);
    }

    /** Returns the adapter for the pool that the DataSource is or wraps; empty if that is not a supported one. */
    static Optional<ApplicationPool> of(DataSource dataSource) {
        return find(dataSource, "com.zaxxer.hikari.HikariDataSource")
                .<ApplicationPool>map(pool -> new HikariPool(pool))
                .or(() -> find(dataSource, "org.apache.tomcat.jdbc.pool.DataSource")
                        .flatMap(pool -> TomcatPool.of(pool)))
                .or(() -> find(dataSource, "org.apache.commons.dbcp2.BasicDataSource")
                        .map(pool -> new DbcpPool(pool)))
                .or(() -> find(dataSource, "com.alibaba.druid.pool.DruidDataSource")
                        .map(pool -> new DruidPool(pool)))
                .or(() -> find(dataSource, "com.mchange.v2.c3p0.impl.AbstractPoolBackedDataSource")
                        .flatMap(pool -> C3p0Pool.of(pool)))
                .or(() -> find(dataSource, "io.agroal.api.AgroalDataSource").flatMap(pool -> AgroalPool.of(pool)));
    }

    private static Optional<DataSource> find(DataSource dataSource, String className) {
        ClassLoader loader = ApplicationPool.class.getClassLoader();
        return ClassUtils.isPresent(className, loader)
                ? Optional.ofNullable(unwrap(dataSource, ClassUtils.resolveClassName(className, loader)))
                : Optional.empty();
    }

    /** Older versions of Tomcat's pool do not unwrap to themselves, and some wrappers throw instead of returning false. */
    private static @Nullable DataSource unwrap(DataSource dataSource, Class<?> type) {
        if (AopProxyUtils.getSingletonTarget(dataSource) instanceof DataSource target) {
            return unwrap(target, type);
        }
        if (type.isInstance(dataSource)) {
            return dataSource;
        }
        try {
            Object pool = dataSource.isWrapperFor(type) ? dataSource.unwrap(type) : null;
            return type.isInstance(pool) ? (DataSource) pool : null;
        } catch (SQLException | RuntimeException unknown) {
            return null;
        }
    }
}
