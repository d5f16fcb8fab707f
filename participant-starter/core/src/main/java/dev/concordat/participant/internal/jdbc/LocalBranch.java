package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.LocalWorks;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** A local transaction of the application inside a global transaction, as seen by its connection. */
abstract class LocalBranch {

    private final BranchScope scope;
    private final BranchId name;
    private final BranchTransaction transaction;

    /** {@code name} is the id under which the scope's branch registry lists this transaction. */
    LocalBranch(BranchScope scope, BranchId name, BranchTransaction transaction) {
        this.scope = scope;
        this.name = name;
        this.transaction = transaction;
    }

    final BranchScope scope() {
        return scope;
    }

    final BranchId name() {
        return name;
    }

    final BranchKey key() {
        return transaction.key();
    }

    final BranchTransaction transaction() {
        return transaction;
    }

    /** Returns the connection that executes this transaction's statements. */
    abstract Connection connection();

    /**
     * Ends the local transaction by voting, or by keeping its work in the held transaction.
     *
     * @throws SQLException on failure; the transaction is then rolled back, and the branch is refused
     */
    abstract void commit() throws SQLException;

    /** Rolls back at the application's request. */
    abstract void rollBack() throws SQLException;

    /**
     * Called when the connection is closed with the transaction still open, as happens for reads outside a local
     * transaction when auto-commit is off.
     */
    abstract void isLeftOpen() throws SQLException;

    /** Called when the connection is lost. */
    abstract void isLost();

    /** Inspects SQL that is about to be executed; {@code sql} is null if the text is unknown. */
    void uses(@Nullable String sql) throws SQLException {
        if (sql != null) {
            BatchSteps.check(scope, sql);
        }
        transaction.work().uses(sql);
    }

    /** Called before a statement is sent. {@link #rests} follows, whether or not the statement succeeds. */
    void runs(Statement statement) throws SQLException {
        transaction.work().runs(statement);
    }

    /** Records that no statement is in flight. */
    void rests() {
        transaction.work().rests();
    }

    /** Whether the database transaction was open and has since ended. */
    boolean isGone() {
        return transaction.work().isGone();
    }

    /** Records that the driver's connection was unwrapped. */
    final void isPassedBy() {
        transaction.work().isPassedBy();
    }

    /** Records that the server reported written rows. */
    final void hasWritten() {
        transaction.work().hasWritten();
    }

    /** Returns the exception to throw for a failed statement. */
    final Exception explains(SQLException e) {
        return transaction.work().explains(e);
    }

    /**
     * Handles a database transaction that ended unexpectedly with an unknown outcome: the global transaction must not
     * commit.
     */
    BranchRefusedException endedElsewhere() {
        transaction.isOver();
        setRollbackOnly();
        scope.branches().voted(name, Vote.REFUSED);
        return Refusals.endedElsewhere(key());
    }

    final void setRollbackOnly() {
        scope.branches()
                .setRollbackOnly(
                        "ended-elsewhere", "the local transaction of branch " + key().branch() + " was ended by SQL");
    }

    final void isRolledBack() {
        scope.branches().rolledBack(name, LocalWorks.current());
    }

    /** Rethrows the failure, if any, of the operation that the application requested. */
    static void raise(@Nullable Exception problem) throws SQLException {
        if (problem instanceof SQLException failed) {
            throw failed;
        } else if (problem instanceof RuntimeException failed) {
            throw failed;
        }
    }
}
