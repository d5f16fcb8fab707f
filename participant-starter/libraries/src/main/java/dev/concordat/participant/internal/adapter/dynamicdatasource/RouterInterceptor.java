package dev.concordat.participant.internal.adapter.dynamicdatasource;

import com.baomidou.dynamic.datasource.tx.ConnectionProxy;
import com.baomidou.dynamic.datasource.tx.TransactionContext;
import dev.concordat.participant.internal.jdbc.datasource.RoutedSources;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ConnectionFailures;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Objects;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/** Enlists the sources that a router gains at run time, and lets no connection of another source into a global transaction. */
final class RouterInterceptor implements MethodInterceptor {

    private final String name;
    private final RouterSources sources;

    RouterInterceptor(String name, RouterSources sources) {
        this.name = name;
        this.sources = sources;
    }

    /** Any method may add a source, because the calls of a subclass to itself do not pass the proxy. */
    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        String method = call.getMethod().getName();
        if (method.equals("getConnection")) {
            return connect((ProxyMethodInvocation) call);
        }
        if (method.equals("isWrapperFor")) {
            return Arrays.asList(call.getArguments()).contains(RoutedSources.Router.class) ? true : call.proceed();
        }

        Object result = call.proceed();
        sources.enlistAdded();
        return result;
    }

    private Connection connect(ProxyMethodInvocation call) throws Throwable {
        if (TccCalls.isBeginningTry() && sources.isRoutedElsewhere()) {
            throw new SQLException("A TCC try must use the primary source of the DataSource '" + name
                    + "', where recovery finds its record. Remove @DS, or declare that database as a DataSource bean"
                    + " and name its transaction manager in @Transactional");
        }

        Connection connection = open(call);
        if (!RoutedSources.isHandled(connection)) {
            // A subclass may have added the source in order to serve this call.
            connection.close();
            sources.enlistAdded();
            connection = open(call);
            requireHandled(connection);
        }
        if (connection instanceof ConnectionProxy shared) {
            CheckedCompletion.install(shared);
        }
        return connection;
    }

    private static Connection open(ProxyMethodInvocation call) throws Throwable {
        try {
            return (Connection) Objects.requireNonNull(call.invocableClone().proceed());
        } catch (SQLException | RuntimeException e) {
            // Under @DSTransactional, this would have begun the source's local transaction. From 4.6, the library wraps
            // the failure of a broken connection in an unchecked exception.
            if (TransactionContext.getXID() != null && ConnectionFailures.isRecorded(e)) {
                ConnectionFailures.recordRollback(CheckedCompletion.SITE);
            }
            throw e;
        }
    }

    private void requireHandled(Connection connection) throws SQLException {
        BranchScope scope = BranchScope.current().orElse(null);
        if (scope == null || RoutedSources.isHandled(connection)) {
            return;
        }

        connection.close();
        String reason = "the DataSource '" + name + "' has routed to a source that the starter has not enlisted, so its"
                + " writes would stay after an abort. Add the source with addDataSource before the local transaction begins";
        scope.branches().setRollbackOnly(AbortCode.BRANCH_REFUSED, reason);
        throw Guards.refuse(scope.transaction(), reason);
    }
}
