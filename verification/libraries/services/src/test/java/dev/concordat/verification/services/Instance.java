package dev.concordat.verification.services;

import com.alibaba.druid.pool.DruidDataSource;
import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.PoolInspector;
import dev.concordat.verification.services.app.Application;
import dev.concordat.verification.services.app.DubboEndpoints;
import dev.concordat.verification.services.app.GrpcEndpoints;
import dev.concordat.verification.services.app.Surroundings;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Setting;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

/** One running application context with its connection pool. */
final class Instance implements AutoCloseable {

    private static final String TEST_QUERY = "select 1";

    private final Service service;
    private final Tables tables;
    private final DataSource pool;
    private final PoolInspector inspector;
    private final ConfigurableApplicationContext context;

    /** Starts an instance that reaches its tables through {@code route}. */
    Instance(
            Service service,
            Surroundings surroundings,
            Tables tables,
            Database route,
            int poolSize,
            String... properties)
            throws SQLException {
        this.service = service;
        this.tables = tables;
        pool = service.pool().create(route, poolSize, !service.has(Setting.AUTO_COMMIT_OFF));
        try {
            if (service.has(Setting.POOL_CHECKS)) {
                addChecks(pool);
            }
            tables.jdbc.execute("drop table if exists plain_write");
            inspector = new PoolInspector(tables.database, pool, poolSize);
            context = Application.start(service, surroundings, service.proxy().wrap(pool), properties);
        } catch (SQLException | RuntimeException e) {
            Pool.close(pool);
            throw e;
        }
    }

    private static void addChecks(DataSource pool) throws SQLException {
        if (pool instanceof DruidDataSource druid) {
            druid.setFilters("stat,wall");
        } else if (pool instanceof HikariDataSource hikari) {
            hikari.setConnectionTestQuery(TEST_QUERY);
        } else if (pool instanceof BasicDataSource dbcp) {
            dbcp.setValidationQuery(TEST_QUERY);
        } else if (pool instanceof ComboPooledDataSource c3p0) {
            c3p0.setPreferredTestQuery(TEST_QUERY);
            c3p0.setTestConnectionOnCheckout(true);
        } else if (pool instanceof org.apache.tomcat.jdbc.pool.DataSource tomcat) {
            tomcat.setValidationQuery(TEST_QUERY);
            tomcat.setTestOnBorrow(true);
        }
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    int httpPort() {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    /** Returns the port for the service's client library. */
    int port() {
        return switch (service.client()) {
            case GRPC -> context.getBean(GrpcEndpoints.class).port();
            case DUBBO -> context.getBean(DubboEndpoints.class).port();
            case REST_CLIENT, WEB_CLIENT, FEIGN, RETROFIT -> httpPort();
        };
    }

    /** With auto-commit off, Hibernate's startup queries begin a transaction that Agroal leaves open. */
    void endStartupTransaction() throws SQLException {
        try (Connection connection = pool.getConnection()) {
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
        }
    }

    void assertPoolUnchanged(String after) throws SQLException {
        inspector.assertUnchanged(after, tables.connection);
    }

    /** Returns a future that completes when the shutdown begins. */
    CompletableFuture<?> shutdownBegun() {
        CompletableFuture<Object> begun = new CompletableFuture<>();
        context.addApplicationListener(event -> {
            if (event instanceof ContextClosedEvent) {
                begun.complete(event);
            }
        });
        return begun;
    }

    @Override
    public void close() {
        try {
            Background.await("the shutdown", Background.run(context::close));
        } finally {
            Pool.close(pool);
        }
    }
}
