package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The database transaction of a branch, from its first statement to its vote. Used by one thread at a time, except for
 * {@link #onEnd}. Once it has been prepared, committed or rolled back, its connection is either usable for other
 * work or aborted.
 */
public interface OpenBranch {

    /** What a transaction that the application did not end has done. */
    enum Work {
        WRITTEN,
        READ,
        /** Its statements seem to read, but the server cannot confirm that. */
        UNKNOWN
    }

    /** What a dialect needs from the caller while a branch votes. */
    interface VoteContext {
        /**
         * Runs the statement that prepares the transaction, if the server may prepare it, and accounts for its slot. It
         * must fail with a {@link NoSlotException} if the server has reached its limit of prepared transactions.
         */
        void prepare(Gid gid, Sql.Action preparation) throws SQLException;

        /** Records that a transaction that was prepared only as a trial has been rolled back. */
        void onTrialPrepareRolledBack(Gid gid);

        /** Whether another connection finds the transaction prepared and replicated. */
        boolean isPrepared(Gid gid);

        /** Records that the transaction was ended behind the starter's back, and returns the exception to throw. */
        BranchRefusedException onEndedExternally();
    }

    /** Sends what must precede the first statement. */
    void begin(Connection connection) throws SQLException;

    /**
     * Like {@link #begin}, and makes {@link BranchStore#holders} return this mark for as long as the transaction is open.
     *
     * @param ordinal distinguishes the branches of the transaction that this instance holds in the database at one time
     */
    void beginHeld(Connection connection, String mark, int ordinal) throws SQLException;

    /** Inspects SQL that is about to be executed, and may reject it; {@code sql} is null if the text is unknown. */
    void inspectSql(@Nullable String sql) throws SQLException;

    /** Called before a statement is sent. {@link #afterStatement} follows, whether or not the statement succeeds. */
    void beforeStatement(Statement statement) throws SQLException;

    /** Called after {@link #beforeStatement} if the statement executes a batch. */
    default void markBatch() {}

    /** Called before a savepoint is used in a held transaction. */
    default void beforeSavepoint() {}

    /** Records that no statement is in flight. */
    void afterStatement();

    /** Records that the server reported written rows. */
    void markWritten();

    /** Makes the transaction prepare if it may hold an advisory lock, even if it has not written. A held one always does. */
    default void keepAdvisoryLocks() {}

    /** Records that the driver's connection was unwrapped, so statements on it cannot be observed. */
    void onUnwrap();

    /** Records a failed statement and returns the exception to throw. */
    Exception translateFailure(SQLException e);

    /** Whether the transaction was open and has since ended. */
    boolean hasEnded();

    /** Returns the error for a transaction that a failed statement has made unable to commit; empty if it still can. */
    Optional<SQLException> failure();

    /** Determines what the transaction has done, when its connection is closed without commit or rollback. */
    Work uncommittedWork(Connection connection);

    /** Whether the open transaction has provably neither written nor locked a row. May query the server. */
    default boolean hasOnlyRead(Connection connection) {
        return uncommittedWork(connection) == Work.READ;
    }

    /** Like {@link #hasOnlyRead}, but false without a query if {@link #needsPrepare} finds that out. */
    default boolean isPreparedAfterOnlyReading(Connection connection) {
        return false;
    }

    /** Whether a transaction that had to be prepared seems to write or lock. Sends nothing. */
    default boolean seemsToWrite() {
        return true;
    }

    /** Stops monitoring the transaction, as no more work follows. Idempotent. */
    void onEnd();

    /** Returns the timeout to put into the branch's {@link Gid}, given the time that is left, which is not zero. */
    default Duration timeout(Duration timeLeft) {
        return timeLeft;
    }

    /** Whether the transaction must be prepared. False only if the server guarantees that it has not written. */
    boolean needsPrepare(Connection connection, Duration timeLeft, VoteContext context) throws SQLException;

    /** Ends a transaction that needs no prepare. */
    void commitReadOnly(Connection connection) throws SQLException;

    /** Writes the fence row and prepares the transaction. Prepares nothing if the row could not be written. */
    void prepare(Connection connection, Gid gid, VoteContext context) throws SQLException;

    /** Writes the fence row with this key and commits the transaction. Commits nothing if the row could not be written. */
    void commitOnePhase(Connection connection, BranchKey fenceKey, VoteContext context) throws SQLException;

    /** Whether a lock wait was reported to the coordinators, which may abort the transaction to break a deadlock. */
    boolean hasReportedWait();

    /**
     * Sets what rolls this branch back if its transaction becomes a deadlock's victim while it waits elsewhere. The handler
     * gets the cycle, on another thread and possibly more than once, and must not block.
     */
    void setVictimHandler(Consumer<String> handler);

    /** Rolls back the transaction unless it may be prepared. */
    void rollBack(Connection connection) throws SQLException;

    /** Translates a failure of the vote into the user's terms if it is recognized, and otherwise returns it unchanged. */
    Exception translateVoteFailure(SQLException e);

    /** Whether the failed statement may have been executed nevertheless. */
    boolean isOutcomeUnknown(SQLException e);

    /** Returns the statements for holding this transaction open between calls. */
    ConversationSql conversation();

    /** Returns the lock for which the latest statement was seen waiting, with its holder if that is known. */
    default Optional<String> observedWait() {
        return Optional.empty();
    }
}
