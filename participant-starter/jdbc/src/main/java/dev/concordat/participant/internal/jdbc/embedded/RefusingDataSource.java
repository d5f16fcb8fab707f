package dev.concordat.participant.internal.jdbc.embedded;

import dev.concordat.participant.internal.support.Closing;
import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.io.Closeable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * Wraps a database that cannot participate, and rejects every statement inside a global transaction, because its effects
 * would persist regardless of the outcome. Reads are rejected too, since only the database knows whether a statement
 * writes. Outside global transactions the database works as usual.
 */
public final class RefusingDataSource extends DelegatingDataSource implements Closeable {

    private final String name;
    private final String kind;
    private final String reason;

    /** Wraps an embedded database. {@code name} is what to list in {@code concordat.participant.excluded-data-sources}. */
    public RefusingDataSource(DataSource target, String name) {
        this(
                target,
                name,
                "an embedded database",
                "is an embedded in-memory database, which cannot participate in global"
                        + " transactions and would keep its writes after an abort. Use PostgreSQL, MySQL or MariaDB"
                        + " wherever global transactions run, including tests, or give up atomicity");
    }

    /** Wraps another database. {@code problem} gives the cause and its remedy, in complete sentences. */
    public RefusingDataSource(DataSource target, String name, String problem) {
        this(
                target,
                name,
                "a database that does not participate",
                "cannot participate in global transactions. " + problem + " Or give up atomicity");
    }

    private RefusingDataSource(DataSource target, String name, String kind, String explanation) {
        super(target);
        this.name = name;
        this.kind = kind;
        this.reason = "the DataSource '" + name + "' " + explanation
                + " for it with concordat.participant.excluded-data-sources=" + name;
    }

    @Override
    public Connection getConnection() throws SQLException {
        return wrap(super.getConnection());
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        return wrap(super.getConnection(username, password));
    }

    /** Wraps a connection of the target. */
    public Connection wrap(Connection connection) {
        return (Connection) proxy(ConnectionProxy.class, (self, method, arguments) -> {
            if (method.getName().equals("getTargetConnection")) {
                return connection;
            }
            Object result = call(self, connection, method, arguments);
            return result instanceof Statement statement
                    ? wrap((Connection) self, statement, method.getReturnType())
                    : result;
        });
    }

    /** Rejects a statement's execution rather than its creation, which may precede the transaction. */
    private Object wrap(Connection owner, Statement statement, Class<?> type) {
        return proxy(type, (self, method, arguments) -> {
            if (method.getName().equals("getConnection")) {
                return owner;
            }
            if (method.getName().startsWith("execute") || method.getName().equals("addBatch")) {
                check(method.getName().equals("executeQuery"));
            }
            return call(self, statement, method, arguments);
        });
    }

    private static Object proxy(Class<?> type, InvocationHandler handler) {
        return Proxy.newProxyInstance(RefusingDataSource.class.getClassLoader(), new Class<?>[] {type}, handler);
    }

    /** Invokes the target's method, except that a proxy equals only itself. */
    @SuppressWarnings("ReferenceEquality")
    private static @Nullable Object call(Object self, Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        if (method.getName().equals("equals") && arguments != null && arguments.length == 1) {
            return self == arguments[0];
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    /** Also marks the transaction rollback-only, because the application may swallow the exception. */
    private void check(boolean isQuery) {
        BranchScope.current().ifPresent(scope -> {
            if (scope.isReadOnly()) {
                if (isQuery && scope.snapshot().isPresent()) {
                    throw SnapshotGuard.reject(
                            scope,
                            "the DataSource '" + name + "' is " + kind + ", which has no snapshots." + " Query it in "
                                    + OptOut.METHOD);
                }
                if (isQuery) {
                    return;
                }
                throw Guards.WRITES.rejectWrite(scope, "a statement tried to write to " + kind, null);
            }
            scope.branches().setRollbackOnly(AbortCode.BRANCH_REFUSED, reason);
            throw Guards.refuse(scope.transaction(), reason);
        });
    }

    @Override
    public void close() {
        Closing.close(getTargetDataSource());
    }
}
