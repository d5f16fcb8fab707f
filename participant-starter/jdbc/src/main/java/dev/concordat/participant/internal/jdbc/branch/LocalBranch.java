package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import dev.concordat.protocol.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** A local transaction of the application inside a global transaction, as seen by its connection. */
public abstract class LocalBranch {

    private final BranchScope scope;
    private final BranchId id;
    private final BranchTransaction transaction;

    /** {@code id} is the id under which the scope's branch registry lists this transaction. */
    public LocalBranch(BranchScope scope, BranchId id, BranchTransaction transaction) {
        this.scope = scope;
        this.id = id;
        this.transaction = transaction;
    }

    public final BranchScope scope() {
        return scope;
    }

    public final BranchId id() {
        return id;
    }

    public final BranchKey key() {
        return transaction.key();
    }

    public final BranchTransaction transaction() {
        return transaction;
    }

    public final OpenBranch openBranch() {
        return transaction.openBranch();
    }

    /**
     * Ends the local transaction by voting, or by keeping its work in the held transaction.
     *
     * @throws SQLException on failure; the transaction is then rolled back, and the branch is refused
     */
    public abstract void commit() throws SQLException;

    /** Rolls back at the application's request. */
    public abstract void rollBack() throws SQLException;

    /**
     * Called when the connection is closed with the transaction still open, as happens for reads outside a local
     * transaction when auto-commit is off.
     */
    public abstract void onCloseWhileOpen() throws SQLException;

    /** Returns the isolation level of the database transaction on this connection. May query the server. */
    public int isolation(Connection connection) throws SQLException {
        return connection.getTransactionIsolation();
    }

    /** Called when the connection is lost. */
    public abstract void onConnectionLost();

    /** Inspects SQL that is about to be executed; {@code sql} is null if the text is unknown. */
    public void inspectSql(@Nullable String sql) throws SQLException {
        if (sql != null) {
            SpringBatchGuard.check(scope, sql);
        }
        openBranch().inspectSql(sql);
    }

    /** Called before a statement is sent. {@link #afterStatement} follows, whether or not the statement succeeds. */
    public void beforeStatement(Statement statement) throws SQLException {
        openBranch().beforeStatement(statement);
    }

    /** Records that no statement is in flight. */
    public void afterStatement() {
        openBranch().afterStatement();
    }

    /** Whether the database transaction was open and has since ended. */
    public boolean hasEnded() {
        return openBranch().hasEnded();
    }

    /**
     * Handles a database transaction that ended unexpectedly with an unknown outcome: the global transaction must not
     * commit.
     */
    public abstract BranchRefusedException onEndedExternally();

    public final void markEndedExternally() {
        scope.branches()
                .setRollbackOnly(
                        AbortCode.ENDED_ELSEWHERE,
                        "the local transaction of branch " + key().branch() + " was ended by SQL");
    }

    public final void recordRollback() {
        scope.branches().local().recordRollback(id, LocalWorkResolver.current());
    }

    /** Rethrows the failure, if any, of the operation that the application requested. */
    static void rethrow(@Nullable Exception problem) throws SQLException {
        if (problem instanceof SQLException failed) {
            throw failed;
        } else if (problem instanceof RuntimeException failed) {
            throw failed;
        }
    }
}
