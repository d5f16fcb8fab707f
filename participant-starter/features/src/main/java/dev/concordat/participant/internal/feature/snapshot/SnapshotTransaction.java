package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.connection.ConnectionAccess;
import dev.concordat.participant.internal.jdbc.connection.ConnectionAccess.Bypass;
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
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes one connection read the snapshot during a consistent read. Each local transaction imports it, and an auto-commit
 * statement gets a transaction of its own.
 */
final class SnapshotTransaction {

    private final ConnectionAccess access;
    private final Supplier<SnapshotLookup> lookups;
    private final IndependentPackages independentPackages;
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

    SnapshotTransaction(
            ConnectionAccess access, Supplier<SnapshotLookup> lookups, IndependentPackages independentPackages) {
        this.access = access;
        this.lookups = lookups;
        this.independentPackages = independentPackages;
    }

    /** Libraries such as Spring Session keep their own transactions, but the application's REQUIRES_NEW reads the snapshot. */
    private @Nullable BranchScope currentRead() throws SQLException {
        BranchScope scope = SnapshotGuard.currentRead().orElse(null);
        if (scope == null) {
            return null;
        }
        access.expectRejection();
        boolean independent = importedFor == null
                && (access.physical().getAutoCommit() || access.isIndependent())
                && independentPackages.isCaller();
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
            if (!(access.dialect().snapshots() instanceof SnapshotSql.SessionBound sql)) {
                return null;
            }
            SnapshotLookup lookup = lookups.get();
            return new SnapshotStatements(
                    scope, access.physical(), lookup.session(scope, access.physical()), sql, lookup);
        } catch (SQLException e) {
            throw lookups.get().lost(scope, e);
        }
    }

    /** Ends an import that does not belong to the thread's current read. */
    void leaveEarlierRead() throws SQLException {
        if (importedFor != null && access.state() == DriverView.State.IDLE) {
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

    /** Begins an execution. Returns {@link Bypass#NONE} if it belongs to no read. */
    Bypass beginOperation() throws SQLException {
        leaveEarlierRead();
        BranchScope scope = currentRead();
        return scope == null ? Bypass.NONE : access.bypassPlan(sql -> requireImport(scope, sql));
    }

    /** Statements may then bypass the wrapper, so the snapshot must stay imported between statements. */
    Bypass beginUnwrap() throws SQLException {
        unwrapped = true;
        return beginOperation();
    }

    private void importIfReading() throws SQLException {
        leaveEarlierRead();
        BranchScope scope = currentRead();
        if (scope != null) {
            requireImport(scope, null);
        }
    }

    private void requireImport(BranchScope scope, @Nullable String text) throws SQLException {
        SnapshotGuard.requireOpen(scope);
        scope.markRead();
        if (!(access.dialect().snapshots() instanceof SnapshotSql.Importable sql)) {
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

    /** Begins a query of the driver, after which an import would fail. */
    Bypass beginCatalogQuery() throws SQLException {
        if (currentRead() == null) {
            return Bypass.NONE;
        }
        if (importsPerLocalTransaction()) {
            importIfReading();
        }
        return access.bypassPlan(sql -> {});
    }

    Bypass beginSavepoint() throws SQLException {
        if (sessionStatements() == null) {
            leaveEarlierRead();
        }
        return beginCatalogQuery();
    }

    /**
     * Reads a property of the connection, such as its schema. The driver may query it, and a transaction cannot import a snapshot
     * after a query. An import beforehand would always begin the transaction, whose settings could then no longer change.
     */
    <T extends @Nullable Object, E extends Throwable> T inspect(Connection connection, Inspection<T, E> inspection)
            throws E, SQLException {
        boolean pending = isImportPending();
        T result = inspection.apply(connection);
        if (pending && access.state() != DriverView.State.IDLE) {
            rollBackDriverQueries();
        }
        return result;
    }

    /** Bypasses the pool, because Druid ignores a rollback before the first statement. */
    private void rollBackDriverQueries() throws SQLException {
        Connection pooled = access.physical();
        Objects.requireNonNullElse(access.dialect().physical(pooled), pooled).rollback();
    }

    /** Lets pgjdbc cache the database's name, which Druid reads to prepare a statement. That query would prevent the import. */
    void beforeStatementCreation() throws SQLException {
        if (isImportPending()) {
            inspect(access.physical(), Connection::getCatalog);
        }
    }

    /** Imports the snapshot first, because HikariCP queries the schema that it has set. */
    void beforeSchemaChange() throws SQLException {
        if (isImportPending()) {
            try {
                importIfReading();
            } catch (BranchRefusedException recorded) {
                // The read has failed. Code that selects a tenant rarely closes its connection if setSchema throws.
                rollBackDriverQueries();
                schemaSetWithoutImport = true;
            }
        }
    }

    /** Like {@link #beginCatalogQuery}, but lets a failed read commit a transaction that has only set its schema. */
    Bypass beginCommit() throws SQLException {
        if (!access.hasUnenlistedTransaction()) {
            return Bypass.NONE;
        }
        if (currentRead() == null) {
            leaveEarlierRead();
            return Bypass.NONE;
        }
        return schemaSetWithoutImport && !unwrapped ? access.bypassPlan(sql -> {}) : beginCatalogQuery();
    }

    /** Whether nothing has been sent in a local transaction that must import the snapshot. */
    private boolean isImportPending() throws SQLException {
        return importedFor == null
                && BranchScope.current().flatMap(BranchScope::snapshot).isPresent()
                && !access.physical().isClosed()
                && importsPerLocalTransaction()
                && access.state() == DriverView.State.IDLE
                && currentRead() != null;
    }

    private boolean importsPerLocalTransaction() throws SQLException {
        return !access.physical().getAutoCommit() && access.dialect().snapshots() instanceof SnapshotSql.Importable;
    }

    private void importSnapshot(BranchScope scope, SnapshotSql.Importable sql) {
        SnapshotLookup lookup = lookups.get();
        try {
            String handle = lookup.handle(scope, access.physical());
            implicit = access.physical().getAutoCommit();
            sql.importSnapshot(access.physical(), handle);
            importedFor = scope;
        } catch (SQLException e) {
            endImplicitAfter(e);
            throw lookup.lost(scope, e);
        }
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
        if (access.state() == DriverView.State.FAILED) {
            markLocksReleased();
        }
        endImplicitAfter(e);
        String state = String.valueOf(e.getSQLState());
        if (state.startsWith("08") || state.startsWith("57P")) {
            throw lookups.get().lost(scope, e);
        }
        if (unwrapped) {
            importIfReading();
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
            Connection connection = access.physical();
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
        SnapshotLookup lookup = lookups.get();
        try {
            boolean restart = checkAll && access.state() == DriverView.State.FAILED;
            if ((restart || access.state() == DriverView.State.OPEN)
                    && access.dialect().snapshots() instanceof SnapshotSql.Importable sql) {
                if (restart) {
                    Sql.execute(access.physical(), "rollback");
                    sql.importSnapshot(access.physical(), lookup.handle(scope, access.physical()));
                }
                sql.endTransaction(access.physical(), commit, checkAll)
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
