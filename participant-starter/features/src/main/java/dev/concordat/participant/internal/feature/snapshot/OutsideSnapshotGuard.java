package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.detection.Callers;
import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.connection.EnlistingConnection;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.dialect.PoolMember;
import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.UndeclaredExceptions;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.Optional;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Fails a consistent read that gets rows from a DataSource that does not participate. Its writes, and all its work outside
 * a read, are unchanged.
 */
public final class OutsideSnapshotGuard {

    private final String description;
    private final IndependentPackages independentPackages;

    /** {@code description} names the DataSource and says why it does not participate. */
    public OutsideSnapshotGuard(String description, IndependentPackages independentPackages) {
        this.description = description;
        this.independentPackages = independentPackages;
    }

    /** Returns a guarded proxy of the DataSource. */
    public DataSource wrap(DataSource dataSource) {
        LibraryMember hikariPool = PoolMember.HIKARI_POOL;
        boolean sharesPool = hikariPool.belongsTo(dataSource) && TransparentProxy.keepsClassOf(dataSource);
        MethodInterceptor guard = call -> {
            // The target of a participating DataSource may be excluded. It then reads the snapshot through that one.
            boolean guarded = call.getMethod().getName().equals("getConnection")
                    && SnapshotGuard.currentRead().isPresent()
                    && !Callers.isEnlistingWrapper(EnlistingConnection.class, SnapshotTransaction.class);
            Object result = call.proceed();
            if (sharesPool && call instanceof ProxyMethodInvocation invocation) {
                // Spring Boot's pool metrics read this field of the bean, which HikariCP sets on first use.
                hikariPool.set(invocation.getProxy(), hikariPool.get(dataSource));
            }
            return guarded && result instanceof Connection connection ? wrap(connection) : result;
        };
        return (DataSource)
                (TransparentProxy.keepsClassOf(dataSource)
                        ? TransparentProxy.ofClass(dataSource, guard, UndeclaredExceptions::record)
                        : TransparentProxy.ofInterfaces(dataSource, guard, UndeclaredExceptions::record));
    }

    private Object wrap(Connection connection) {
        return proxy(connection, call -> {
            Object result = call.proceed();
            boolean isCall = call.getMethod().getReturnType() == CallableStatement.class;
            return result instanceof Statement statement
                    ? proxy(statement, execution -> checkResult(connection, execution, isCall))
                    : result;
        });
    }

    private @Nullable Object checkResult(Connection connection, MethodInvocation call, boolean isCall)
            throws Throwable {
        Object result = call.proceed();
        String method = call.getMethod().getName();
        boolean returnsData = method.startsWith("execute")
                ? result instanceof ResultSet || Boolean.TRUE.equals(result) || isCall
                : method.equals("getMoreResults") && Boolean.TRUE.equals(result);
        Optional<BranchScope> read = returnsData ? SnapshotGuard.currentRead() : Optional.empty();
        if (read.isPresent() && !EnlistingDataSource.enlists(connection) && !independentPackages.isCaller()) {
            throw SnapshotGuard.reject(
                    read.get(),
                    description
                            + ", so it would return data from outside the snapshot. Let it participate, which a pool"
                            + " that may only read can do too, or query it in " + OptOut.METHOD);
        }
        return result;
    }

    private static Object proxy(Object target, MethodInterceptor interceptor) {
        ProxyFactory factory = new ProxyFactory(target);
        factory.addAdvice(interceptor);
        return factory.getProxy();
    }
}
