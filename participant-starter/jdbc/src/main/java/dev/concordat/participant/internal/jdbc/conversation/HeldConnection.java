package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.watch.WatchedSession;
import dev.concordat.participant.internal.support.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the connection of a held transaction, from when the application gives it up until it returns to the pool.
 * Only one thread at a time may use the connection. Thread-safe.
 */
final class HeldConnection {

    private static final Logger LOG = LoggerFactory.getLogger(HeldConnection.class);
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(2);

    private final BranchTransaction transaction;
    private final BorrowedConnection borrowed;
    private final Connection connection;
    private final HeldSession session;
    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicBoolean rolledBack = new AtomicBoolean();
    private volatile boolean lost;

    HeldConnection(BranchTransaction transaction, BorrowedConnection borrowed, HeldSession session) {
        this.transaction = transaction;
        this.borrowed = borrowed;
        this.connection = borrowed.connection();
        this.session = session;
        if (session.state().survivesCloseOf(borrowed)) {
            borrowed.markUnrestorable();
        }
    }

    BorrowedConnection borrowed() {
        return borrowed;
    }

    Connection connection() {
        return connection;
    }

    HeldSession session() {
        return session;
    }

    /** Waits for exclusive use of the connection. The same thread must call {@link #unlock()}. */
    void lock() {
        lock.lock();
    }

    void unlock() {
        lock.unlock();
        discardIfLost();
    }

    /** Whether the current thread has exclusive use of the connection. */
    boolean isLockedByCurrentThread() {
        return lock.isHeldByCurrentThread();
    }

    /** Cancels any statement that another thread is running, rolls back, and releases the connection. */
    void rollBack() {
        // The timer and a vote can both get here, and the connection may have its next borrower by the second time.
        if (rolledBack.getAndSet(true)) {
            return;
        }
        transaction.onEnd();
        boolean locked = false;
        try {
            boolean running = !lock.isHeldByCurrentThread() && lock.isLocked();
            // A cancellation that is still in flight could hit the next user of the session.
            locked = (!running
                            || tryBriefly(() ->
                                    transaction.openBranch().conversation().cancel(connection)))
                    && lock.tryLock(CANCEL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (locked) {
                try (NetworkTimeouts.Limit limit = transaction.limitRollback(connection)) {
                    transaction.openBranch().rollBack(connection);
                }
                release();
            } else {
                tryBriefly(this::abort);
            }
        } catch (SQLException e) {
            LOG.debug(
                    "A held transaction was lost with its connection, transaction={}, branch={}",
                    transaction.key().transaction(),
                    transaction.key().branch(),
                    e);
            abort();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            abort();
        } finally {
            if (locked) {
                lock.unlock();
            }
        }
    }

    /** Runs an action that reaches the server without a network timeout, and returns whether it has succeeded in time. */
    private boolean tryBriefly(Sql.Action action) throws InterruptedException {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            action.run();
            return true;
        });
        DaemonThreads.start("concordat-cancel", task);
        try {
            return task.get(CANCEL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Could not interrupt the statement of a held transaction, branch={}", transaction.key(), e);
            return false;
        }
    }

    /** Gives up the connection without contacting its server, which is gone. A thread that still uses it discards it afterwards. */
    void abandon() {
        if (!rolledBack.getAndSet(true)) {
            lost = true;
            WatchedSession.closeSocket(transaction.driver());
            DaemonThreads.start("concordat-disconnect", () -> {
                transaction.onEnd();
                discardIfLost();
            });
        }
    }

    private void discardIfLost() {
        if (lost && !lock.isHeldByCurrentThread() && lock.tryLock()) {
            try {
                abort();
            } finally {
                lock.unlock();
            }
        }
    }

    /** Returns the connection to its pool as it was borrowed, or aborts it if it has session state that cannot be undone. */
    void release() {
        borrowed.restoreOnClose(NetworkTimeouts.lower(connection, Wait.STATUS));
        close();
    }

    private void close() {
        try {
            borrowed.close();
        } catch (SQLException e) {
            LOG.debug(
                    "Could not return a connection to the pool, transaction={}, branch={}",
                    transaction.key().transaction(),
                    transaction.key().branch(),
                    e);
        }
    }

    /** Aborts the connection, which rolls back the transaction unless it was prepared. */
    private void abort() {
        borrowed.discardOnClose();
        close();
    }

    void execute(String sql) throws SQLException {
        Sql.execute(connection, sql);
    }
}
