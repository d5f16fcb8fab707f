package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.conversation.Inspection;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Makes one connection read the snapshot during a consistent read. Each local transaction imports it, and an auto-commit
 * statement gets a transaction of its own.
 */
final class SnapshotTransaction {

    private final BranchEnlistment enlistment;
    private final SessionGuard guard;
    private final IndependentTransactionDetector detector;
    /** The read whose snapshot the open transaction has imported. */
    private @Nullable BranchScope importedFor;
    /** Whether this class began the open transaction, on a connection in auto-commit mode. */
    private boolean implicit;

    private boolean unwrapped;
    /** Whether the open transaction has returned rows. */
    private boolean hasRead;
    /** Whether it has since lost the locks that show which tables it has read. */
    private boolean locksReleased;
    /** Whether the open transaction has set its schema although the import failed. */
    private boolean schemaSetWithoutImport;

    SnapshotTransaction(BranchEnlistment enlistment, SessionGuard guard, IndependentTransactionDetector detector) {
        this.enlistment = enlistment;
        this.guard = guard;
        this.detector = detector;
    }

    /** Libraries such as Spring Session keep their own transactions, but the application's REQUIRES_NEW reads the snapshot. */
    private @Nullable BranchScope currentRead() throws SQLException {
        BranchScope scope = SnapshotGuard.currentRead().orElse(null);
        boolean independent = scope != null
                && importedFor == null
                && (guard.connection().getAutoCommit() || detector.isIndependent())
                && enlistment.independentPackages().isCaller();
        return independent ? null : scope;
    }

    /** Returns where the next statement must run if the database cannot import snapshots, and otherwise null. */
    @Nullable
    SnapshotStatements sessionStatements() throws SQLException {
        BranchScope scope = currentRead();
        if (scope == null) {
            return null;
        }
        SnapshotGuard.requireOpen(scope);
        scope.markRead();
        try {
            if (!(enlistment.snapshotSql(guard.connection()) instanceof SnapshotSql.SessionBound sql)) {
                return null;
            }
            SnapshotLookup lookup = enlistment.snapshotLookup();
            return new SnapshotStatements(
                    scope, guard.connection(), lookup.session(scope, guard.connection()), sql, lookup);
        } catch (SQLException e) {
            throw enlistment.snapshotLookup().lost(scope, e);
        }
    }

    boolean isImplicit() {
        return implicit;
    }

    boolean isReading() throws SQLException {
        return currentRead() != null;
    }

    /** Ends an import that does not belong to the thread's current read. */
    void leaveEarlierRead() throws SQLException {
        if (importedFor != null && guard.driver().state() == DriverView.State.IDLE) {
            onTransactionEnd();
        }
        if (importedFor != null && importedFor != currentRead()) {
            if (!implicit) {
                throw SnapshotGuard.reject(
                        importedFor,
                        "a local transaction is used both inside and outside the snapshot. End it in between");
            }
            endImplicit();
        }
    }

    private void beforeOperation() throws SQLException {
        leaveEarlierRead();
        BranchScope scope = currentRead();
        if (scope != null) {
            beforeOperation(scope, null);
        }
    }

    /** Imports the snapshot if necessary. */
    void beforeOperation(BranchScope scope, @Nullable String text) throws SQLException {
        SnapshotGuard.requireOpen(scope);
        scope.markRead();
        if (!(enlistment.snapshotSql(guard.connection()) instanceof SnapshotSql.Importable sql)) {
            throw SnapshotGuard.reject(
                    scope,
                    "on MySQL and MariaDB, an unwrapped connection or a statement that was created"
                            + " earlier cannot read the snapshot. Create statements through the DataSource's connection");
        }
        if (text != null && !sql.permits(text)) {
            throw Guards.WRITES.rejectWrite(scope, "a statement tried to write or to leave the transaction", null);
        }
        if (importedFor == null) {
            importSnapshot(scope, sql);
        }
    }

    /** Like {@link #beforeOperation}, for a savepoint or a catalog query, after which an import would fail. */
    boolean beforeImplicitBegin() throws SQLException {
        if (currentRead() == null) {
            return false;
        }
        if (importsPerLocalTransaction()) {
            beforeOperation();
        }
        return true;
    }

    /**
     * Reads a property of the connection, such as its schema. The driver may query it, and a transaction cannot import a snapshot
     * after a query. An import beforehand would always begin the transaction, whose settings could then no longer change.
     */
    <T extends @Nullable Object, E extends Throwable> T inspect(Inspection<T, E> inspection) throws E, SQLException {
        boolean pending = isImportPending();
        T result = inspection.apply(guard.connection());
        if (pending && guard.driver().state() != DriverView.State.IDLE) {
            guard.connection().rollback();
        }
        return result;
    }

    /** Imports the snapshot first, because HikariCP queries the schema that it has set. */
    void beforeSchemaChange() throws SQLException {
        if (isImportPending()) {
            try {
                beforeOperation();
            } catch (BranchRefusedException recorded) {
                // The read has failed. Code that selects a tenant rarely closes its connection if setSchema throws.
                guard.connection().rollback();
                schemaSetWithoutImport = true;
            }
        }
    }

    /** Like {@link #beforeImplicitBegin}, but lets a failed read commit a transaction that has only set its schema. */
    boolean beforeCommit() throws SQLException {
        return (schemaSetWithoutImport && !unwrapped) ? isReading() : beforeImplicitBegin();
    }

    /** Whether nothing has been sent in a local transaction that must import the snapshot. */
    private boolean isImportPending() throws SQLException {
        return importedFor == null
                && BranchScope.current().flatMap(BranchScope::snapshot).isPresent()
                && !guard.connection().isClosed()
                && importsPerLocalTransaction()
                && guard.driver().state() == DriverView.State.IDLE
                && isReading();
    }

    private boolean importsPerLocalTransaction() throws SQLException {
        return !guard.connection().getAutoCommit()
                && enlistment.snapshotSql(guard.connection()) instanceof SnapshotSql.Importable;
    }

    private void importSnapshot(BranchScope scope, SnapshotSql.Importable sql) {
        SnapshotLookup lookup = enlistment.snapshotLookup();
        try {
            String handle = lookup.handle(scope, guard.connection());
            implicit = guard.connection().getAutoCommit();
            sql.importSnapshot(guard.connection(), handle);
            importedFor = scope;
        } catch (SQLException e) {
            endImplicitAfter(e);
            throw lookup.lost(scope, e);
        }
    }

    /** Records that statements may bypass the wrapper, so that the snapshot must stay imported between statements. */
    void markUnwrapped() {
        unwrapped = true;
    }

    /** Records a failure or a rollback to a savepoint. */
    void markLocksReleased() {
        locksReleased |= importedFor != null && (hasRead || unwrapped);
    }

    void onStatementSuccess() throws SQLException {
        hasRead = importedFor != null;
        if (!unwrapped) {
            endImplicit();
        }
    }

    /** Fails the read if the connection is lost. Other errors are the application's to handle. */
    void onStatementFailure(SQLException e) throws SQLException {
        BranchScope scope = importedFor;
        if (scope == null) {
            return;
        }
        if (guard.driver().state() == DriverView.State.FAILED) {
            markLocksReleased();
        }
        endImplicitAfter(e);
        String state = String.valueOf(e.getSQLState());
        if (state.startsWith("08") || state.startsWith("57P")) {
            throw enlistment.snapshotLookup().lost(scope, e);
        }
        if (unwrapped) {
            beforeOperation();
        }
    }

    private void endImplicitAfter(SQLException failure) {
        try {
            endImplicit();
        } catch (SQLException e) {
            failure.addSuppressed(e);
        }
    }

    /** Ends the transaction of an auto-commit statement. A rollback would undo a SET. */
    void endImplicit() throws SQLException {
        if (implicit) {
            beforeTransactionEnd(true);
        }
    }

    /** Called before a commit, a rollback or the closing of the connection. The driver then has nothing left to send. */
    void beforeTransactionEnd(boolean commit) throws SQLException {
        BranchScope scope = importedFor;
        boolean wasImplicit = implicit;
        boolean checkAll = locksReleased;
        onTransactionEnd();
        boolean ended = scope != null && checkTablesAndEnd(scope, commit || wasImplicit, checkAll);
        if (wasImplicit && !ended) {
            Connection connection = guard.connection();
            BorrowedConnection.cleanUp(connection, () -> {
                Sql.execute(connection, "commit");
            });
        }
    }

    void beforeSetAutoCommit(boolean on) throws SQLException {
        if (importedFor != null && on != implicit) {
            beforeTransactionEnd(true);
        }
    }

    /** Returns whether the transaction has ended. Records a failure without throwing it, so that the connection is still cleaned up. */
    private boolean checkTablesAndEnd(BranchScope scope, boolean commit, boolean checkAll) {
        SnapshotLookup lookup = enlistment.snapshotLookup();
        try {
            boolean restart = checkAll && guard.driver().state() == DriverView.State.FAILED;
            if ((restart || guard.driver().state() == DriverView.State.OPEN)
                    && enlistment.snapshotSql(guard.connection()) instanceof SnapshotSql.Importable sql) {
                if (restart) {
                    Sql.execute(guard.connection(), "rollback");
                    sql.importSnapshot(guard.connection(), lookup.handle(scope, guard.connection()));
                }
                sql.endTransaction(guard.connection(), commit, checkAll)
                        .ifPresent(violation -> lookup.violated(scope, violation));
                return true;
            }
        } catch (SQLException e) {
            var unused = lookup.lost(scope, e);
        }
        return false;
    }

    private void onTransactionEnd() {
        importedFor = null;
        implicit = false;
        hasRead = false;
        locksReleased = false;
        schemaSetWithoutImport = false;
    }
}
