package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.util.Date;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps a library's own JDBC transaction manager off the connection of a JPA transaction. Spring shares that connection with
 * JDBC code without marking it as in a transaction. So ShedLock's {@code REQUIRES_NEW} would suspend nothing, write its lock row
 * into the application's branch, and end that branch.
 */
public final class SharedJpaConnections implements TransactionExecutionListener {

    private final IndependentPackages independentPackages;

    /** Creates a listener that marks the connection for code of these packages. */
    public SharedJpaConnections(IndependentPackages independentPackages) {
        this.independentPackages = independentPackages;
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        if (beginFailure == null
                && BranchScope.current().isPresent()
                && transaction instanceof DefaultTransactionStatus status
                && status.isNewTransaction()
                && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
                && jdbc.hasConnectionHolder()) {
            mark(jdbc);
        }
    }

    private void mark(JdbcTransactionObjectSupport transaction) {
        ConnectionHolder holder = transaction.getConnectionHolder();
        ConnectionHandle handle = holder.getConnectionHandle();
        // A JDBC transaction manager uses the simple handle, and marks its holder itself.
        if (handle == null || handle instanceof SimpleConnectionHandle) {
            return;
        }
        MarkedHolder marked = new MarkedHolder(handle);
        Date deadline = holder.getDeadline();
        if (deadline != null) {
            marked.setTimeoutInMillis(deadline.toInstant().toEpochMilli() - System.currentTimeMillis());
        }
        transaction.setConnectionHolder(marked);
        Map.copyOf(TransactionSynchronizationManager.getResourceMap()).forEach((dataSource, resource) -> {
            if (holder.equals(resource)) {
                TransactionSynchronizationManager.unbindResource(dataSource);
                TransactionSynchronizationManager.bindResource(dataSource, marked);
            }
        });
    }

    private final class MarkedHolder extends ConnectionHolder {

        MarkedHolder(ConnectionHandle handle) {
            super(handle);
        }

        @Override
        protected boolean isTransactionActive() {
            return super.isTransactionActive() || independentPackages.isCaller();
        }
    }
}
