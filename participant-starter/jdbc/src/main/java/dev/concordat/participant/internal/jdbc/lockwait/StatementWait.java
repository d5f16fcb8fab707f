package dev.concordat.participant.internal.jdbc.lockwait;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the running statement of an active branch. The branch's thread records the start and end of each statement
 * with a few memory writes. {@link LockWaitWatchdog} reads them from its own thread and cancels a statement whose lock wait
 * is futile or too long. Thread-safe.
 */
public final class StatementWait {

    private final BranchKey key;
    private final long backend;
    private final Duration lockTimeout;
    private final long openedAt = System.nanoTime();

    /** Delays the end of a statement until its cancellation has arrived, which could otherwise hit the session's next one. */
    private final ReentrantLock cancelLock = new ReentrantLock();

    private volatile Consumer<String> victimHandler = cycle -> {};
    private volatile Supplier<@Nullable String> tables = () -> null;
    private volatile boolean applicationTimeout;
    private volatile boolean unwrapped;
    private volatile boolean reported;
    private @Nullable Statement running;
    private @Nullable Runnable cancellation;
    private long changedAt = System.nanoTime();
    private @Nullable CancelReason cancelReason;
    private @Nullable String observedWait;

    /** The reason why a statement was canceled. */
    public sealed interface CancelReason {

        /** The statement waited for a lock of a prepared branch of the same transaction. */
        record OwnBranch(BranchKey holder, String lockDescription) implements CancelReason {
            @Override
            public String toString() {
                return "it waits for " + lockDescription + ", held by branch " + holder.branch()
                        + " of the same transaction";
            }
        }

        /** The coordinators chose the transaction as the victim of a deadlock. */
        record Deadlock(String cycle) implements CancelReason {

            /** Marks the transaction rollback-only, in case the application catches the exception, and returns its message. */
            public String abort(TransactionId victim) {
                DeadlockVictims.markCurrentScope(victim, cycle);
                return "Transaction " + victim + " was aborted to break a deadlock: " + cycle;
            }

            @Override
            public String toString() {
                return "deadlock: " + cycle;
            }
        }

        /** The statement exceeded the lock timeout while waiting for another transaction. */
        record TimedOut(
                Duration lockTimeout,
                String lockDescription,
                @Nullable String holder) implements CancelReason {
            @Override
            public String toString() {
                return "it has waited longer than " + lockTimeout.toMillis() + " ms for " + lockDescription
                        + (holder == null ? "" : ", held by the prepared transaction " + holder);
            }
        }
    }

    /** {@code lockTimeout} is the lock timeout; zero means no limit. */
    public StatementWait(BranchKey key, long backend, Duration lockTimeout) {
        this.key = key;
        this.backend = backend;
        this.lockTimeout = lockTimeout;
    }

    public BranchKey key() {
        return key;
    }

    public long backend() {
        return backend;
    }

    /** Records that the application has set its own lock timeout, which the server enforces. */
    public void markApplicationTimeout() {
        applicationTimeout = true;
    }

    /** Returns the lock timeout to enforce; zero means no limit. */
    Duration lockTimeout() {
        return applicationTimeout ? Duration.ZERO : lockTimeout;
    }

    public void onUnwrap() {
        unwrapped = true;
    }

    public synchronized void beforeStatement(Statement statement) {
        running = statement;
        changedAt = System.nanoTime();
        cancelReason = null;
        observedWait = null;
    }

    /** Replaces the next attempt to cancel the running statement. If that fails, later attempts use the driver. */
    public synchronized void cancelWith(Runnable action) {
        cancellation = action;
    }

    public void afterStatement() {
        cancelLock.lock();
        try {
            synchronized (this) {
                running = null;
                cancellation = null;
                changedAt = System.nanoTime();
            }
        } finally {
            cancelLock.unlock();
        }
        // The statement may have succeeded although its cancellation has closed the session.
        if (cancelReason() instanceof CancelReason.Deadlock deadlock) {
            DeadlockVictims.markCurrentScope(key.transaction(), deadlock.cycle());
        }
    }

    /** Whether a statement may have been waiting for at least this long. */
    synchronized boolean isSlow(Duration threshold) {
        return backend != 0 && (running != null || unwrapped) && System.nanoTime() - changedAt >= threshold.toNanos();
    }

    /** Whether the branch has been open for at least this long, in a known server process. */
    boolean isOlderThan(Duration threshold) {
        return backend != 0 && System.nanoTime() - openedAt >= threshold.toNanos();
    }

    /** Returns a value that changes whenever a statement begins or ends. */
    synchronized long stamp() {
        return changedAt;
    }

    /**
     * Cancels the running statement, unless a statement has begun or ended since {@code stamp}. If no statement is known,
     * {@code server} cancels whatever the session executes.
     */
    void cancel(CancelReason reason, long stamp, LockViews server) throws SQLException {
        cancelLock.lock();
        try {
            Statement statement;
            Runnable action;
            synchronized (this) {
                if (changedAt != stamp) {
                    return;
                }
                cancelReason = reason;
                statement = running;
                action = cancellation;
                cancellation = null;
            }
            if (action != null) {
                action.run();
            } else if (statement == null) {
                server.cancel(backend);
            } else {
                statement.cancel();
            }
        } finally {
            cancelLock.unlock();
        }
    }

    /** Records what the statement with this stamp waits for. */
    synchronized void recordWait(String description, long stamp) {
        observedWait = changedAt == stamp ? description : observedWait;
    }

    /** Returns the lock for which the latest statement was last seen waiting, with its holder if that is known. */
    public synchronized Optional<String> observedWait() {
        return Optional.ofNullable(observedWait);
    }

    /** Returns why the latest statement was canceled; null if it was not. */
    public synchronized @Nullable CancelReason cancelReason() {
        return cancelReason;
    }

    /** Sets what rolls the branch back if its transaction becomes a deadlock's victim. It must not block. */
    public void setVictimHandler(Consumer<String> handler) {
        victimHandler = handler;
    }

    void onVictim(String cycle) {
        victimHandler.accept(cycle);
    }

    /** Sets the source of the next statement's tables, for a server whose views do not name them. */
    public void setTables(Supplier<@Nullable String> source) {
        tables = source;
    }

    public @Nullable String tables() {
        return tables.get();
    }

    /** Records that a lock wait is about to be reported to the coordinators. */
    void markReported() {
        reported = true;
    }

    public boolean wasReported() {
        return reported;
    }
}
