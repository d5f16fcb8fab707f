package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.internal.jdbc.connection.EnlistingConnection;
import dev.concordat.participant.internal.jdbc.connection.LimitedBorrow;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ExemptWrites;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;

/** The transaction manager of some TCC methods, with the store in its database. Thread-safe. */
final class TccDatabase {

    static final TransactionDefinition REQUIRES_NEW =
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

    private final PlatformTransactionManager manager;
    private final PlatformTransactionManager jdbcManager;
    private final DataSource dataSource;
    private final SingletonSupplier<Optional<TccStore>> creatingStore;
    private volatile SingletonSupplier<Optional<TccStore>> store;
    private volatile boolean unsupported;

    TccDatabase(PlatformTransactionManager manager, DataSource dataSource, TccSchema schema) {
        this.jdbcManager = new DataSourceTransactionManager(dataSource);
        this.manager = manager;
        this.dataSource = dataSource;
        this.creatingStore =
                SingletonSupplier.of(() -> LimitedBorrow.call(Wait.MAINTENANCE, () -> schema.open(dataSource)));
        this.store = SingletonSupplier.of(
                () -> LimitedBorrow.call(Wait.MAINTENANCE, () -> schema.openIfPresent(dataSource)));
    }

    /** Notes that a method uses this database. Until then, a missing table is not created and means that there are no records. */
    void requireTable() {
        store = creatingStore;
    }

    /** Whether a method of this version uses the database. */
    boolean isUsed() {
        return store.equals(creatingStore);
    }

    /** Work in a local transaction. */
    @FunctionalInterface
    interface Work<T extends @Nullable Object, E extends Throwable> {
        T run(TransactionStatus status) throws E;
    }

    /** Whether the database can store records. The first call that reaches the database creates the table. */
    boolean isSupported() {
        unsupported = store.obtain().isEmpty();
        return !unsupported;
    }

    TccStore store() {
        return store.obtain().orElseThrow();
    }

    /** Whether an earlier call has found that the database has no records. Never blocks. */
    boolean isKnownUnsupported() {
        return unsupported;
    }

    DataSource dataSource() {
        return dataSource;
    }

    /** Runs the starter's own statements in a new local transaction. It avoids a JPA manager, which may need a tenant. */
    <T extends @Nullable Object, E extends Throwable> T inStoreTransaction(Work<T, E> work) throws E {
        return inStoreTransaction(Wait.RECORD, work);
    }

    <T extends @Nullable Object, E extends Throwable> T inStoreTransaction(Wait purpose, Work<T, E> work) throws E {
        // Only the application's manager can suspend its own transaction.
        return runLimited(
                TransactionSynchronizationManager.hasResource(dataSource) ? manager : jdbcManager, purpose, work);
    }

    /** Runs the starter's statements in a new local transaction, in which a handler may follow after {@link #liftLimit}. */
    <T extends @Nullable Object, E extends Throwable> T inHandlerTransaction(Work<T, E> work) throws E {
        return runLimited(manager, Wait.RECORD, work);
    }

    /** Gives the connection of the thread's transaction its own network timeout back. */
    void liftLimit() throws SQLException {
        Connection connection = DataSourceUtils.getConnection(dataSource);
        try {
            EnlistingConnection.liftLimit(connection);
        } finally {
            DataSourceUtils.releaseConnection(connection, dataSource);
        }
    }

    /** Runs the application's work in a new local transaction, outside any global one. */
    <T extends @Nullable Object, E extends Throwable> T inIndependentTransaction(
            TransactionDefinition definition, Work<T, E> work) throws E {
        return run(manager, () -> manager.getTransaction(definition), work);
    }

    private <T extends @Nullable Object, E extends Throwable> T runLimited(
            PlatformTransactionManager transactionManager, Wait purpose, Work<T, E> work) throws E {
        return run(
                transactionManager,
                () -> LimitedBorrow.call(purpose, () -> transactionManager.getTransaction(REQUIRES_NEW)),
                work);
    }

    private <T extends @Nullable Object, E extends Throwable> T run(
            PlatformTransactionManager transactionManager, Supplier<TransactionStatus> begin, Work<T, E> work)
            throws E {
        try (BranchScope.Binding exemption = ExemptWrites.begin()) {
            store();
            return complete(transactionManager, begin.get(), requireBoundConnection(work));
        }
    }

    /** Runs a try in a new local transaction that commits immediately, while the thread stays in the global transaction. */
    <T extends @Nullable Object, E extends Throwable> T inTryTransaction(
            TransactionDefinition definition, Work<T, E> work) throws E {
        return TccDatabase.<T, E>complete(
                manager, TccCalls.beginTry(() -> manager.getTransaction(definition)), status -> {
                    if (LocalTransactions.innermost()
                            .filter(LocalTransactions.LocalTransaction::isTccTry)
                            .isEmpty()) {
                        throw new IllegalStateException(
                                "The transaction manager " + manager.getClass().getName()
                                        + " reports no events, so a TCC try would be prepared. Use one that extends AbstractPlatformTransactionManager");
                    }
                    return requireBoundConnection(work).run(status);
                });
    }

    private <T extends @Nullable Object, E extends Throwable> Work<T, E> requireBoundConnection(Work<T, E> work) {
        return status -> {
            if (!TransactionSynchronizationManager.hasResource(dataSource)) {
                throw new IllegalStateException(
                        "The transaction manager " + manager.getClass().getName()
                                + " does not expose its JDBC connection, so a TCC record could not commit with the work. Set its JpaDialect");
            }
            return work.run(status);
        };
    }

    /** Commits after the work, and rolls back on any exception, including a checked one. */
    static <T extends @Nullable Object, E extends Throwable> T complete(
            PlatformTransactionManager manager, TransactionStatus status, Work<T, E> work) throws E {
        T result;
        try {
            result = work.run(status);
        } catch (Throwable e) {
            try {
                manager.rollback(status);
            } catch (RuntimeException failed) {
                e.addSuppressed(failed);
            }
            throw e;
        }
        manager.commit(status);
        return result;
    }
}
