package dev.concordat.outbox.internal.capture;

import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.store.OutboxStores;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceChain;
import dev.concordat.participant.internal.jdbc.datasource.TypedDataSource;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.embedded.RefusingDataSource;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * Stores messages that have no local transaction in the held transaction of the primary DataSource, if every statement
 * joins it. They then commit together with the messages of its local transactions, and so keep their order. Thread-safe.
 */
public final class ConversationMessages {

    private static final Logger LOG = LoggerFactory.getLogger(ConversationMessages.class);

    private final OutboxStores stores;
    private final Supplier<Optional<DataSource>> primary;

    public ConversationMessages(OutboxStores stores, ObjectProvider<DataSource> dataSources) {
        this.stores = stores;
        this.primary = SingletonSupplier.of(
                () -> Stream.concat(Stream.ofNullable(dataSources.getIfUnique()), dataSources.stream())
                        .filter(bean -> DataSourceChain.enlists(bean)
                                && !(TypedDataSource.untyped(bean) instanceof RefusingDataSource))
                        .findFirst())::obtain;
    }

    /** Stores the message; returns false if it needs a branch of its own instead. */
    boolean tryStore(Message message, BranchScope scope) {
        // A connection would commit with an independent transaction, even one that is suspended.
        if (!scope.rules().joinsEveryStatement()
                || LocalTransactions.innermost()
                        .filter(local -> local.isIndependent() && !local.isTccTry())
                        .isPresent()) {
            return false;
        }
        DataSource dataSource = primary.get().orElse(null);
        if (dataSource == null || mayRouteToReplica(dataSource)) {
            return false;
        }
        try {
            return insert(message, dataSource);
        } catch (SQLException e) {
            throw new DataAccessResourceFailureException("Could not store a message in the outbox", e);
        }
    }

    private static boolean mayRouteToReplica(DataSource dataSource) {
        return TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && DataSourceChain.isRouting(dataSource);
    }

    /** Uses a transaction, because the pool may have auto-commit off. */
    private boolean insert(Message message, DataSource dataSource) throws SQLException {
        Connection connection;
        try {
            connection = dataSource.getConnection();
        } catch (IllegalStateException noTarget) {
            LOG.debug("A routing DataSource has no target for a message, which gets a branch of its own", noTarget);
            return false;
        }
        try (connection) {
            return BorrowedConnection.inTransaction(connection, () -> {
                stores.insert(connection, List.of(message), null, Duration.ZERO);
                return true;
            });
        }
    }
}
