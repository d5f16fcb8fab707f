package dev.concordat.participant.internal.jdbc.lostupdate;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** What the guard knows about the course of one database transaction. Any thread may end it, and times are {@link System#nanoTime}. */
public final class TransactionTrace {

    private final long startedAt = System.nanoTime();
    private final AtomicInteger rollbacks = new AtomicInteger();
    private volatile @Nullable Long endedAt;
    private volatile @Nullable Long firstPlainReadAt;
    private volatile boolean written;
    private volatile int isolation;

    /** A point in a transaction. */
    record Moment(TransactionTrace transaction, int rollbacks, boolean followsWrite, long time) {

        /** Whether the locks and writes of that moment are still those of the transaction that runs now. */
        boolean lastsIn(TransactionTrace current) {
            return transaction.equals(current) && lasts();
        }

        /** Whether a value that was read then may have come from a write that has been undone since. */
        boolean maySeeUndoneWrite() {
            return followsWrite && !lasts();
        }

        private boolean lasts() {
            return transaction.endedAt == null && rollbacks == transaction.rollbacks.get();
        }

        boolean isAfter(Moment other) {
            return time - other.time > 0;
        }
    }

    Moment now() {
        return new Moment(this, rollbacks.get(), written, System.nanoTime());
    }

    /** Records a rollback to any savepoint. */
    public void onRollback() {
        rollbacks.incrementAndGet();
    }

    /** Records that no more work follows, whatever the outcome. */
    public void onEnd() {
        if (endedAt == null) {
            endedAt = System.nanoTime();
        }
    }

    void onWrite() {
        written = true;
    }

    boolean hasWritten() {
        return written;
    }

    /** Some drivers query the level each time. */
    int isolation(Connection physical) throws SQLException {
        if (isolation == Connection.TRANSACTION_NONE) {
            isolation = physical.getTransactionIsolation();
        }
        return isolation;
    }

    void onPlainRead() {
        if (firstPlainReadAt == null) {
            firstPlainReadAt = System.nanoTime();
        }
    }

    /** Whether a snapshot may have been taken before that moment. */
    boolean hasReadBefore(Moment moment) {
        Long first = firstPlainReadAt;
        return first != null && moment.time() - first > 0;
    }

    boolean hasEndedBefore(TransactionTrace other) {
        Long end = endedAt;
        return end != null && other.startedAt - end > 0;
    }
}
