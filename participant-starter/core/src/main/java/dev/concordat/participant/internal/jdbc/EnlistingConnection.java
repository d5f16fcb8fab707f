package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.LocalTransactions;
import dev.concordat.participant.internal.context.TccCalls;
import dev.concordat.participant.internal.jdbc.dialect.Connections;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionProxy;

/**
 * A connection that turns local transactions into branches while the thread is in a branch scope, and rejects writes
 * outside a local transaction there. A local transaction for which Spring has suspended another one ({@code
 * REQUIRES_NEW}) stays independent.
 */
final class EnlistingConnection extends WatchedConnection implements ConnectionProxy, OwnConnection {

    /** Stands for a query that the driver sends by itself. */
    private static final String ANY_QUERY = "select 1";

    private final BranchEnlistment enlistment;
    private final Again again;
    private final SessionGuard guard;
    private final UnenlistedWork unenlisted;
    private boolean readOnlyByWish;
    private SessionState session = SessionState.UNTOUCHED;
    private final Optional<LocalTransactions.Begun> acquiredIn = LocalTransactions.innermost();
    private boolean independent;
    private boolean ofIndependentCode;
    private LocalTransactions.@Nullable Begun ownTry;
    private @Nullable LocalBranch branch;
    private boolean unwrapped;
    private boolean commitFailed;

    /** {@code again} supplies a replacement for a connection that was transferred to a held transaction. */
    EnlistingConnection(Connection delegate, BranchEnlistment enlistment, Again again) {
        super(delegate);
        this.enlistment = enlistment;
        this.again = again;
        this.guard = new SessionGuard(delegate, enlistment, () -> branch != null);
        this.unenlisted = new UnenlistedWork(guard, enlistment);
    }

    /** Supplies another connection like the first one, which is fetched lazily on first use. */
    @FunctionalInterface
    interface Again {
        Connection get() throws SQLException;
    }

    /** Code of the independent packages took this connection from the DataSource itself, and manages its transactions. */
    void belongsToIndependentCode() {
        ofIndependentCode = true;
    }

    @Override
    void delegateTo(Connection other) {
        guard.switchTo(other);
        super.delegateTo(other);
    }

    /** Replaces the delegate with a lazy connection, which is fetched only for work outside the held transaction. */
    private void delegateToAnother() throws SQLException {
        Connection another = again.get();
        another.setAutoCommit(false);
        another.setReadOnly(readOnlyByWish);
        delegateTo(another);
    }

    @Override
    public Connection present() {
        return delegate();
    }

    @Override
    public SessionState session() {
        return session;
    }

    @Override
    public void giveAway() throws SQLException {
        readOnlyByWish = isDeclaredReadOnly();
        delegateToAnother();
    }

    @Override
    public boolean isDeclaredReadOnly() throws SQLException {
        return guard.driver().isReadOnly(delegate());
    }

    @Override
    public void giveBack() throws SQLException {
        Connection own = delegate();
        boolean unseen = guard.driver().state() == DriverView.State.OPEN
                || guard.driver().state() == DriverView.State.FAILED;
        boolean written = unseen && hasWritten(own);
        giveAway();
        try (own) {
            if (unseen) {
                // Otherwise the pool would turn auto-commit back on, which commits.
                Connections.cleanUp(own, own::rollback);
            }
        }
        if (written) {
            BranchScope scope = BranchScope.current().orElseThrow();
            scope.branches().setRollbackOnly("unseen-work", "a write used the unwrapped driver connection");
            throw Refusals.unseenInConversation(scope.transaction());
        }
    }

    private boolean hasWritten(Connection own) {
        try {
            return guard.driver().hasWritten(own);
        } catch (SQLException e) {
            // A failed transaction cannot be queried, so assume that it has written.
            return true;
        }
    }

    @Override
    public void setSchema(String schema) throws SQLException {
        session = session.withSchema(schema);
        if (branch instanceof HeldWork) {
            throw Refusals.sessionInConversation(branch.key().transaction());
        }
        super.setSchema(schema);
    }

    @Override
    public void setCatalog(String catalog) throws SQLException {
        session = session.touchedToo();
        super.setCatalog(catalog);
    }

    @Override
    public Savepoint setSavepoint() throws SQLException {
        forStatements();
        beforeImplicitBegin();
        Savepoint[] made = new Savepoint[1];
        onLine(() -> made[0] = super.setSavepoint());
        return made[0];
    }

    @Override
    public Savepoint setSavepoint(String name) throws SQLException {
        forStatements();
        beforeImplicitBegin();
        Savepoint[] made = new Savepoint[1];
        onLine(() -> made[0] = super.setSavepoint(name));
        return made[0];
    }

    @Override
    public void rollback(Savepoint savepoint) throws SQLException {
        if (branch instanceof HeldWork work) {
            work.goesBack();
        }
        onLine(() -> super.rollback(savepoint));
    }

    @Override
    public void releaseSavepoint(Savepoint savepoint) throws SQLException {
        onLine(() -> super.releaseSavepoint(savepoint));
    }

    private void onLine(HeldWork.Step step) throws SQLException {
        if (branch instanceof HeldWork work) {
            work.onLine(step);
        } else {
            step.run();
        }
    }

    /** Rolls back both sessions and marks the global transaction rollback-only if a branch has changed its session. */
    private void requireSameSession(LocalBranch current) throws SQLException {
        DriverView began = current.transaction().driver();
        if (began.isSessionOf(delegate())) {
            return;
        }
        current.scope().branches().setRollbackOnly("vote-refused", "the driver switched its physical connection");
        current.transaction().work().rollBack(delegate());
        throw Refusals.sessionSwitched(current.key().transaction());
    }

    @Override
    public Connection getTargetConnection() {
        try {
            passingBy();
        } catch (SQLException e) {
            throw new IllegalStateException("Could not set up the connection for direct use of the driver", e);
        }
        return delegate();
    }

    @Override
    public void setReadOnly(boolean on) throws SQLException {
        readOnlyByWish = on;
        guard.setReadOnly(on, unwrapped);
    }

    @Override
    public void setAutoCommit(boolean on) throws SQLException {
        if (on && isClosedByFailedCommit()) {
            return;
        }
        if (on && branch != null) {
            commit();
        }
        if (!on) {
            unenlisted.allowIfPermitted();
        }
        delegate().setAutoCommit(on);
        independent = false;
    }

    /** Enlists or guards the connection before an operation; {@code sql} is the statement's text, if known. */
    void entering(@Nullable String sql) throws SQLException {
        Optional<BranchScope> scope = BranchScope.current();
        if (branch == null
                && sql != null
                && scope.isPresent()
                && enlistment.mayHold(scope.get())
                && guard.driver().rules().traits(sql).setsSession()) {
            session = session.touchedToo();
        }
        LocalBranch current = branch;
        if (current != null) {
            requireSameSession(current);
            if (current.isGone()) {
                branch = null;
                throw current.endedElsewhere();
            }
            if (scope.isEmpty() || scope.get() != current.scope()) {
                throw Refusals.notOfThisBranch(current.key());
            }
            current.uses(sql);
        } else if (scope.isEmpty() || independent) {
            unenlisted.allowIfPermitted();
        } else if (delegate().getAutoCommit()) {
            unenlisted.autoCommit(scope.get(), sql);
        } else {
            begin(scope.get(), sql);
        }
    }

    private void begin(BranchScope scope, @Nullable String sql) throws SQLException {
        if (isIndependent()) {
            independent = true;
            return;
        }
        if (scope.isReadOnly()) {
            unenlisted.readOnlyCall(scope, sql);
            return;
        }
        if (sql != null && guard.driver().rules().precedesTransaction(sql)) {
            return;
        }
        LocalBranch opened = enlistment.newBranch(scope, delegate(), guard.driver(), this);
        if (opened instanceof HeldWork) {
            delegateTo(opened.connection());
        }
        branch = opened;
        opened.uses(sql);
    }

    /**
     * Resets the connection after its local transaction has ended. A held transaction keeps the physical connection.
     */
    private void leave(LocalBranch ended) throws SQLException {
        independent = false;
        if (ended instanceof HeldWork) {
            delegateToAnother();
        }
    }

    /**
     * Uses the Spring transaction in which the connection was acquired, or else the current one. The order in which
     * connections were acquired never decides.
     */
    private boolean isIndependent() {
        Optional<LocalTransactions.Begun> in =
                acquiredIn.filter(LocalTransactions.Begun::isActive).or(LocalTransactions::innermost);
        return in.map(this::isIndependentIn).orElse(false)
                || (ofIndependentCode && enlistment.independentPackages().isCaller())
                || IsolatedWork.isUnderWay();
    }

    /** A TCC try commits only the connection that inserted its record. Work on any other one is an ordinary branch. */
    private boolean isIndependentIn(LocalTransactions.Begun transaction) {
        if (transaction.isTccTry() && TccCalls.isBeginningTry()) {
            ownTry = transaction;
        }
        return transaction.isTccTry() ? transaction.equals(ownTry) : transaction.isIndependent();
    }

    /** Called before a statement is sent; returns the transaction state before that statement. */
    DriverView.State starts(Statement statement) throws SQLException {
        DriverView now = guard.driver();
        Optional<BranchScope> scope = BranchScope.current();
        if (scope.isPresent() && !independent && !now.isSessionOf(statement)) {
            throw Refusals.sessionSwitched(scope.get().transaction());
        }
        if (branch != null) {
            branch.runs(statement);
        } else if (scope.isEmpty()) {
            now.resetBranchSettings(delegate());
        }
        return now.state();
    }

    void rests() {
        if (branch != null) {
            branch.rests();
        }
    }

    /** Called after a statement has succeeded. */
    void left(DriverView.State before, boolean written) throws SQLException {
        LocalBranch current = branch;
        if (current == null) {
            unenlisted.succeeded(written);
            return;
        }
        current.rests();
        requireSameSession(current);
        if (written) {
            current.hasWritten();
        }
        checkNotOver(current, before);
    }

    private void checkNotOver(LocalBranch current, DriverView.State before) throws SQLException {
        boolean wasOpen = before == DriverView.State.OPEN || before == DriverView.State.FAILED;
        if (wasOpen && guard.driver().state() == DriverView.State.IDLE) {
            branch = null;
            throw current.endedElsewhere();
        }
    }

    /** Called after a statement has failed; returns the exception to throw. */
    Exception failed(SQLException e, DriverView.State before) throws SQLException {
        LocalBranch current = branch;
        if (current == null) {
            return unenlisted.failed(e);
        }
        Exception explained = current.explains(e);
        current.rests();
        try {
            checkNotOver(current, before);
        } catch (BranchRefusedException over) {
            over.addSuppressed(explained);
            return over;
        }
        return explained;
    }

    @Override
    public void commit() throws SQLException {
        if (branch == null
                && guard.knownDriver() != null
                && !delegate().getAutoCommit()
                && guard.driver().state() != DriverView.State.IDLE) {
            // Work on the unwrapped driver connection has bypassed this wrapper.
            entering(null);
        }
        LocalBranch ending = branch;
        branch = null;
        if (ending == null) {
            independent = false;
            unenlisted.committing();
            delegate().commit();
            return;
        }
        try {
            ending.commit();
        } catch (SQLException | RuntimeException e) {
            commitFailed = true;
            throw e;
        } finally {
            leave(ending);
        }
    }

    /**
     * HikariCP closes a connection on some errors of PREPARE, such as 0A000. The transaction is over by then, and a failure
     * of the caller's cleanup would replace the exception that explains why.
     */
    private boolean isClosedByFailedCommit() throws SQLException {
        return commitFailed && branch == null && delegate().isClosed();
    }

    @Override
    public void rollback() throws SQLException {
        LocalBranch ended = branch;
        branch = null;
        if (ended == null) {
            independent = false;
            if (!isClosedByFailedCommit()) {
                delegate().rollback();
            }
            return;
        }
        try {
            ended.rollBack();
        } finally {
            leave(ended);
        }
    }

    @Override
    public void close() throws SQLException {
        try {
            LocalBranch left = branch;
            if (left != null && !delegate().isClosed()) {
                branch = null;
                try {
                    left.isLeftOpen();
                } finally {
                    leave(left);
                }
            }
            guard.offBeforeThePool();
        } finally {
            lost();
            delegate().close();
        }
    }

    @Override
    public void abort(Executor executor) throws SQLException {
        boolean inOwnBranch = branch instanceof EarlyBranch;
        lost();
        if (inOwnBranch) {
            Connections.discard(delegate());
        } else {
            delegate().abort(executor);
        }
    }

    private void lost() throws SQLException {
        LocalBranch ended = branch;
        branch = null;
        independent = false;
        if (ended != null) {
            ended.isLost();
            leave(ended);
        }
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (!type.isInstance(this)) {
            passingBy();
        }
        return super.unwrap(type);
    }

    /** Sets up the branch or the read-only guard now, because further work may bypass this wrapper. */
    private void passingBy() throws SQLException {
        unwrapped = true;
        entering(null);
        if (branch instanceof HeldWork) {
            throw Refusals.unseenInConversation(branch.key().transaction());
        }
        if (branch != null) {
            branch.isPassedBy();
        }
    }

    @Override
    public DatabaseMetaData getMetaData() throws SQLException {
        DatabaseMetaData real = super.getMetaData();
        return (DatabaseMetaData) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DatabaseMetaData.class}, (self, method, arguments) -> {
                    if (method.getName().equals("getConnection")) {
                        return this;
                    }
                    if (method.getReturnType() == ResultSet.class) {
                        beforeImplicitBegin();
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    /** Returns the connection on which to create a statement. A held transaction has its own. */
    @Override
    Connection forStatements() throws SQLException {
        if (branch == null) {
            Optional<BranchScope> scope = BranchScope.current();
            if (scope.isPresent()
                    && enlistment.mayHold(scope.get())
                    && !delegate().getAutoCommit()) {
                entering(null);
            }
        }
        return delegate();
    }

    @Override
    void beforeImplicitBegin() throws SQLException {
        if (branch == null
                && BranchScope.current().isPresent()
                && !delegate().getAutoCommit()
                && guard.driver().beginsExplicitly()) {
            entering(ANY_QUERY);
        }
    }

    /** Rejects a statement that was created on a physical connection that this wrapper no longer uses. */
    @SuppressWarnings("ReferenceEquality") // a wrapper may be equal to its target, or to nothing
    void checkPresent(Connection madeOn) throws SQLException {
        if (madeOn != delegate()) {
            throw new SQLException("This statement was created in a local transaction that has ended,"
                    + " and its connection is held open for the global transaction."
                    + " Create the statement again in each local transaction");
        }
    }

    @Override
    <S extends Statement> S watched(Class<S> type, S statement, @Nullable String sql) {
        if (branch instanceof HeldWork work) {
            work.made(statement);
        }
        return WatchedStatement.of(type, this, statement, sql);
    }
}
