package dev.concordat.outbox.internal.capture;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.spi.Enlistment;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The messages of one local transaction. They are inserted last, so that their ids follow the commit order of any two
 * transactions that lock a common row. A transaction without a writable connection passes them on after its commit.
 */
final class LocalMessages implements TransactionSynchronization, LocalTransactions.LastWrite {

    private final HeldBranches held;
    private final SendingTransaction transaction;
    private final Consumer<List<Message>> afterCommit;
    private final List<Message> messages = new ArrayList<>();
    private final Set<String> withdrawn = new HashSet<>();
    private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>();

    private @Nullable Enlistment enlistment;
    private LocalTransactions.@Nullable LocalTransaction lastSender;
    private boolean written;
    private boolean committed;

    private LocalMessages(HeldBranches held, SendingTransaction transaction, Consumer<List<Message>> afterCommit) {
        this.held = held;
        this.transaction = transaction;
        this.afterCommit = afterCommit;
    }

    /** Returns the messages of a transaction; {@code afterCommit} stores them if it has no connection. */
    static LocalMessages of(SendingTransaction transaction, HeldBranches held, Consumer<List<Message>> afterCommit) {
        LocalMessages created = new LocalMessages(held, transaction, afterCommit);
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            for (TransactionSynchronization registered : TransactionSynchronizationManager.getSynchronizations()) {
                if (registered instanceof LocalMessages existing && !existing.written) {
                    existing.lastSender = transaction.tracked();
                    return existing;
                }
            }
            TransactionSynchronizationManager.registerSynchronization(created);
        }
        if (transaction.tracked() != null) {
            transaction.tracked().addLastWrite(created);
        }
        return created;
    }

    /** Whether {@link #of} would find this instance again. That search copies and sorts all of the thread's synchronizations. */
    @SuppressWarnings("ReferenceEquality")
    boolean isStillCurrentFor(SendingTransaction sender) {
        return lastSender != null && lastSender == sender.tracked() && !written;
    }

    void add(Message message) {
        messages.add(message);
    }

    /** Drops a message; false if it has been stored for good. */
    boolean withdraw(Message message) {
        if (committed) {
            return !messages.contains(message);
        }
        withdrawn.add(message.id());
        return true;
    }

    private List<Message> remaining() {
        return messages.stream()
                .filter(message -> !withdrawn.contains(message.id()))
                .toList();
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
    public void suspend() {
        lastSender = null;
    }

    /** The only report of its end that a transaction gives if its manager is not a bean. */
    @Override
    public void afterCompletion(int status) {
        lastSender = null;
        if (status != STATUS_COMMITTED) {
            messages.clear();
        } else if (transaction.tracked() == null) {
            onCompleted(true);
        }
    }

    /** A TCC try commits before the outcome is known, so its messages are held by a branch of their own. */
    @Override
    public void write() {
        Connection connection = transaction.connection();
        written = true;
        List<Message> remaining = remaining();
        if (connection == null || remaining.isEmpty()) {
            return;
        }
        if (transaction.isTccTry()) {
            enlistment = held.enlist();
            held.rows().get().hold(connection, remaining, enlistment);
        } else {
            held.stores().insert(connection, remaining, null, Duration.ZERO);
        }
    }

    @Override
    public void onCompleted(boolean committed) {
        this.committed = committed;
        if (committed && transaction.connection() == null && !messages.isEmpty()) {
            afterCommit.accept(remaining());
        }
        if (enlistment != null) {
            try (Enlistment branch = enlistment) {
                if (committed) {
                    branch.prepared();
                }
            }
        }
    }
}
