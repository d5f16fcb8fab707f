package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionCleanup;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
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
    private final Connection connection;
    private final SessionState session;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean sessionModified;
    private boolean released;

    /** {@code session} is the state that the application had set on the connection when it gave it up. */
    HeldConnection(BranchTransaction transaction, Connection connection, SessionState session) {
        this.transaction = transaction;
        this.connection = connection;
        this.session = session;
    }

    Connection connection() {
        return connection;
    }

    SessionState session() {
        return session;
    }

    /** Whether work that expects this session state may use the connection. */
    boolean matchesSession(SessionState expected) {
        return !expected.modified() && Objects.equals(expected.schema(), session.schema());
    }

    /** Records a session change that outlives the transaction. */
    void markSessionModified() {
        sessionModified = true;
    }

    /** Waits for exclusive use of the connection. The same thread must call {@link #unlock()}. */
    void lock() {
        lock.lock();
    }

    void unlock() {
        lock.unlock();
    }

    /** Whether the current thread has exclusive use of the connection. */
    boolean isLockedByCurrentThread() {
        return lock.isHeldByCurrentThread();
    }

    /** Cancels any statement that another thread is running, rolls back, and releases the connection. */
    void rollBack() {
        transaction.onEnd();
        boolean locked = false;
        try {
            if (!lock.isHeldByCurrentThread() && lock.isLocked()) {
                transaction.openBranch().conversation().cancel(connection);
            }
            locked = lock.tryLock(CANCEL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (locked) {
                transaction.openBranch().rollBack(connection);
                release();
            } else {
                abort();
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

    /** Returns the connection to its pool, or aborts it if it has session state that the pool does not know of. */
    void release() {
        if (released) {
            return;
        }
        released = true;
        try {
            if (sessionModified || session.isSet()) {
                abort();
            } else {
                connection.setAutoCommit(true);
                connection.close();
            }
        } catch (SQLException e) {
            LOG.debug(
                    "Could not return a connection to the pool, transaction={}, branch={}",
                    transaction.key().transaction(),
                    transaction.key().branch(),
                    e);
            abort();
        }
    }

    /** Aborts the connection, which rolls back the transaction unless it was prepared. */
    private void abort() {
        released = true;
        ConnectionCleanup.discard(connection);
        try {
            connection.close();
        } catch (SQLException e) {
            LOG.debug(
                    "Could not close a discarded connection, transaction={}, branch={}",
                    transaction.key().transaction(),
                    transaction.key().branch(),
                    e);
        }
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
