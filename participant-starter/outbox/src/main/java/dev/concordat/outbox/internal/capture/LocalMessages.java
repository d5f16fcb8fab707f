package dev.concordat.outbox.internal.capture;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.internal.context.LocalTransactions;
import dev.concordat.participant.internal.jdbc.EnlistingDataSource;
import dev.concordat.participant.spi.Enlistment;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The messages of one local transaction. They are inserted last, so that their ids follow the commit order of any two
 * transactions that lock a common row.
 */
final class LocalMessages implements TransactionSynchronization, LocalTransactions.LastWrite {

    private final HeldBranches held;
    private final boolean isTccTry;
    private final List<Message> messages = new ArrayList<>();
    private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>();

    private @Nullable Enlistment enlistment;

    private LocalMessages(HeldBranches held, boolean isTccTry) {

        this.held = held;
        this.isTccTry = isTccTry;
    }

    /** Returns the messages of the thread's local transaction; null if there is none that can store them. */
    static @Nullable LocalMessages current(HeldBranches held) {
        LocalTransactions.Begun local = LocalTransactions.innermost().orElse(null);
        if (local == null
                || local.isEnding()
                || !TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()
                || TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            return null;
        }
        for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
            if (registered instanceof LocalMessages known) {
                return known;
            }
        }
        if (connection() == null) {
            return null;
        }
        LocalMessages created = new LocalMessages(held, local.isTccTry());
        TransactionSynchronizationManager.registerSynchronization(created);
        local.writeLast(created);
        return created;
    }

    private static @Nullable Connection connection() {
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof ConnectionHolder holder && participates(holder.getConnection())) {
                return holder.getConnection();
            }
        }
        return null;
    }

    private static boolean participates(Connection connection) {
        try {
            return !connection.getAutoCommit() && EnlistingDataSource.enlists(connection);
        } catch (SQLException e) {
            throw new UncategorizedSQLException("Finding the local transaction for a message", null, e);
        }
    }

    void add(Message message) {
        messages.add(message);
    }

    @Override
    public void savepoint(Object savepoint) {
        savepoints.put(savepoint, messages.size());
    }

    /** An unknown savepoint precedes the first message. */
    @Override
    public void savepointRollback(Object savepoint) {
        messages.subList(Math.min(messages.size(), savepoints.getOrDefault(savepoint, 0)), messages.size())
                .clear();
    }

    /** Marks this synchronization as one of its thread, whose callbacks are not deferred until the global outcome. */
    @Override
    public void suspend() {}

    /** Matters for an inner transaction of a manager that is not a bean, whose messages the outer transaction writes. */
    @Override
    public void afterCompletion(int status) {
        if (status != STATUS_COMMITTED) {
            messages.clear();
        }
    }

    /** A TCC try commits before the outcome is known, so its messages are held by a branch of their own. */
    @Override
    public void write() {
        if (!messages.isEmpty()) {
            enlistment = isTccTry ? held.enlist() : null;
            held.stores()
                    .insert(
                            Objects.requireNonNull(connection(), "the local transaction has no connection"),
                            messages,
                            enlistment);
        }
    }

    @Override
    public void completed(boolean committed) {
        if (enlistment != null) {
            try (Enlistment branch = enlistment) {
                if (committed) {
                    branch.prepared();
                }
            }
        }
    }
}
