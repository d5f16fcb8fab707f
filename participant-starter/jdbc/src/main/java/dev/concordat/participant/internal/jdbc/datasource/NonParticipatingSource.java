package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.support.Closing;
import java.io.Closeable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Marks the connections of a router's source that is excluded or refuses, to tell them from those of an unknown source. */
public final class NonParticipatingSource extends DelegatingDataSource implements Closeable {

    private final DataSource original;

    NonParticipatingSource(DataSource original, DataSource guarded) {
        super(guarded);
        this.original = original;
    }

    @Override
    public Connection getConnection() throws SQLException {
        return mark(super.getConnection());
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        return mark(super.getConnection(username, password));
    }

    private static Connection mark(Connection connection) {
        ProxyFactory proxy = new ProxyFactory();
        proxy.setTarget(connection);
        proxy.addInterface(Connection.class);
        proxy.addAdvice((MethodInterceptor) call -> call.getMethod().getName().equals("isWrapperFor")
                        && Arrays.asList(call.getArguments()).contains(NonParticipatingSource.class)
                ? true
                : call.proceed());
        return (Connection) proxy.getProxy(NonParticipatingSource.class.getClassLoader());
    }

    @Override
    public void close() {
        Closing.close(original);
    }

    /** Returns the decorator's wrapper of any DataSource that does not participate, or else that DataSource. */
    static DataSource decorate(BranchEnlistment enlistment, String description, DataSource excluded) {
        return enlistment
                .decorator()
                .map(decorator -> decorator.wrapExcluded(description, excluded))
                .orElse(excluded);
    }
}
