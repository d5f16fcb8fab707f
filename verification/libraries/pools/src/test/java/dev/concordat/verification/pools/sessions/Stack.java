package dev.concordat.verification.pools.sessions;

import dev.concordat.verification.pools.JdbcProxy;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.aop.AfterReturningAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** What lies between a program and its pool. All but {@link #POOL} choose a tenant when a connection is borrowed. */
enum Stack {
    POOL,
    /** The pool is a bean, so the starter sees the wrapper's SQL. */
    WRAPPER,
    /** The wrapper is the bean. */
    HIDDEN_WRAPPER,
    /** Unlike the wrappers, it resets nothing. */
    ASPECT,
    P6SPY,
    DATASOURCE_PROXY;

    /** Returns the part that is a bean. The logging proxies hide a wrapper. */
    DataSource bean(DataSource pool, TenantChooser chooser) {
        return switch (this) {
            case POOL, WRAPPER -> pool;
            case HIDDEN_WRAPPER -> wrapper(pool, chooser);
            case ASPECT -> aspect(pool, chooser);
            case P6SPY -> JdbcProxy.P6SPY.wrap(wrapper(pool, chooser));
            case DATASOURCE_PROXY -> JdbcProxy.DATASOURCE_PROXY.wrap(wrapper(pool, chooser));
        };
    }

    /** Returns the DataSource that programs use. */
    DataSource around(DataSource bean, TenantChooser chooser) {
        return this == WRAPPER ? wrapper(bean, chooser) : bean;
    }

    private static DataSource aspect(DataSource pool, TenantChooser chooser) {
        ProxyFactory proxy = new ProxyFactory(pool);
        proxy.setProxyTargetClass(true);
        proxy.addAdvice((AfterReturningAdvice) (result, method, arguments, target) -> {
            if (result instanceof Connection connection) {
                chooser.choose(connection);
            }
        });
        return (DataSource) proxy.getProxy();
    }

    private static DataSource wrapper(DataSource target, TenantChooser chooser) {
        return new DelegatingDataSource(target) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                Step chosen = chooser.choose(connection);
                return (Connection) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                            if (chosen == null || !method.getName().equals("close")) {
                                return AopUtils.invokeJoinpointUsingReflection(connection, method, arguments);
                            }
                            try (connection) {
                                chooser.reset(connection, chosen);
                                return null;
                            }
                        });
            }
        };
    }
}
