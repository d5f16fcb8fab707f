package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.conversation.ApplicationConnection;
import dev.concordat.participant.internal.jdbc.conversation.Inspection;
import dev.concordat.participant.internal.jdbc.conversation.SessionState;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The connection to which an {@link EnlistingConnection} forwards. In a conversation, it switches between the
 * application's connection, that of the held transaction, and a lazy replacement.
 */
final class TargetConnection implements ApplicationConnection {

    private final SessionGuard guard;
    private final BranchEnlistment enlistment;
    private final Replacements replacements;
    private final EarlierStatements statements = new EarlierStatements();
    private final ConnectionRoute route;
    private final SessionLocks locks;
    private final ConnectionVariables variables;
    private final Set<Statement> openStatements = Collections.newSetFromMap(new IdentityHashMap<>(2));

    /** Connections that are no longer used, but whose result sets the application may still read. */
    private final List<BorrowedConnection> retired = new ArrayList<>(0);

    private boolean readOnlyRequested;
    private boolean unwrapped;
    private boolean restoreOnClose;
    private BooleanSupplier returnsToPool = () -> false;
    private boolean mayBeRejected;

    /** The session that may have a held transaction's mark, until that transaction takes the connection over. */
    private @Nullable DriverView marked;

    private Unit unit = Unit.TRANSACTION;

    /** The pool's isolation level, once the application has set one, and the level that it has set instead. */
    private int initialIsolation;

    private int requestedIsolation;

    /** Supplies a lazy connection, which prefers a session that has the application's locks to one of the pool. */
    @FunctionalInterface
    interface Replacements {
        Connection get(SessionLocks locks, SetUp setUp) throws SQLException;
    }

    /** Runs when a replacement is fetched, in auto-commit mode. */
    @FunctionalInterface
    interface SetUp {
        void applyTo(Connection fetched) throws SQLException;
    }

    /** What the connection's work in a held transaction consists of. */
    private enum Unit {
        TRANSACTION,
        STATEMENT,
        AUTO_COMMIT_STATEMENT
    }

    TargetConnection(SessionGuard guard, BranchEnlistment enlistment, Replacements replacements) {
        this.route = new ConnectionRoute(enlistment);
        this.locks = new SessionLocks(guard, route, enlistment);
        this.variables = new ConnectionVariables(guard, route, enlistment);
        this.guard = guard;
        this.enlistment = enlistment;
        this.replacements = replacements;
    }

    /** Switches to a connection that is fetched only for work outside the held transaction. */
    void switchToLazyConnection() throws SQLException {
        BorrowedConnection replacement = new BorrowedConnection(replacements.get(locks, this::setUp));
        route.applyTo(replacement);
        replacement.setAutoCommit(unit == Unit.AUTO_COMMIT_STATEMENT);
        replacement.setReadOnly(readOnlyRequested);
        if (requestedIsolation != 0) {
            replacement.setTransactionIsolation(requestedIsolation);
        }
        guard.switchTo(
                replacement,
                new Attachment.Lazy(() -> route.requireSame(replacement.connection()), new Attachment.Replacement()));
        openStatements.clear();
    }

    private void setUp(Connection fetched) throws SQLException {
        if (session().hasSchema() && enlistment.expectsConversation()) {
            rememberSchema(enlistment.driver(fetched), fetched);
        }
        variables.applyTo(borrowed(), fetched);
    }

    private void rememberSchema(DriverView driver, Connection connection) throws SQLException {
        enlistment.cacheMetadata(connection);
        borrowed().rememberSchema(driver, connection);
    }

    ConnectionVariables variables() {
        return variables;
    }

    @Override
    public Map<String, String> variableValues() {
        return variables.values();
    }

    boolean isUnwrapped() {
        return unwrapped;
    }

    /** Lets a connection that has not been borrowed yet join as an earlier one of its pool did. */
    void defer(DirectPool.Join join) {
        guard.defer(join.rules());
        route.follow(join);
    }

    /** Inspects the current connection. The held one stands in for one that would have to be borrowed. */
    <T extends @Nullable Object, E extends Throwable> T inspect(Inspection<T, E> inspection) throws E {
        return isLazy() ? route.inspect(current(), inspection) : inspection.apply(current());
    }

    boolean isLazy() {
        return guard.attachment() instanceof Attachment.Lazy;
    }

    private boolean isOwn() {
        return guard.attachment().afterUse() instanceof Attachment.Own;
    }

    SessionLocks locks() {
        return locks;
    }

    ConnectionRoute route() {
        return route;
    }

    /** Records a statement whose results keep the connection from returning to its pool. */
    void onOpen(Statement statement) {
        if (!(guard.attachment() instanceof Attachment.Held)) {
            openStatements.add(statement);
        }
    }

    void onClose(Statement statement) {
        openStatements.remove(statement);
    }

    boolean hasOpenStatements() {
        return !openStatements.isEmpty();
    }

    /** Makes the next unit of work one statement, after which the connection keeps its auto-commit mode. */
    void beginSingleStatement() throws SQLException {
        unit = current().getAutoCommit() ? Unit.AUTO_COMMIT_STATEMENT : Unit.STATEMENT;
    }

    void endSingleStatement() {
        unit = Unit.TRANSACTION;
    }

    @Override
    public boolean isSingleStatement() {
        return unit != Unit.TRANSACTION;
    }

    /** If a conversation takes the connection over, the application's reset will reach only the replacement. */
    void beforeSchemaChange() throws SQLException {
        if ((isOwn() || !isLazy()) && !session().hasSchema() && enlistment.expectsConversation()) {
            rememberSchema(guard.driver(), current());
        }
    }

    void setTransactionIsolation(int level) throws SQLException {
        if (initialIsolation == 0) {
            initialIsolation = borrowed().initialIsolation();
        }
        borrowed().setTransactionIsolation(level);
        requestedIsolation = level == initialIsolation ? 0 : level;
    }

    boolean detectsReadConflicts() throws SQLException {
        return enlistment.readConflicts().areDetected(guard, requestedIsolation);
    }

    /** Whether a read-only Spring transaction has a session that is read-only by default. A lazy proxy then omits {@code setReadOnly}. */
    boolean readsInReadOnlySession() throws SQLException {
        return TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && enlistment
                        .readConflicts()
                        .defaults(guard, requestedIsolation)
                        .readOnly();
    }

    /** Whether the connection is read-only without the application's request. */
    boolean isFromReadOnlyPool() throws SQLException {
        return route.hasReadOnlyPool() || (!readOnlyRequested && isDeclaredReadOnly());
    }

    /** Spring sets no level that the connection seems to have already. */
    @Override
    public int requestedIsolation() {
        Integer declared = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
        return declared == null || isSingleStatement() ? requestedIsolation : declared;
    }

    @Override
    public SessionProfile profile(TransactionId transaction) throws SQLException {
        return profile(transaction, () -> guard.driver().profile(current()));
    }

    @Override
    public SessionProfile profileBeforeHolding(TransactionId transaction, String mark, Duration timeLeft)
            throws SQLException {
        return profile(transaction, () -> {
            DriverView driver = guard.driver();
            marked = driver.state() == DriverView.State.IDLE ? driver : null;
            return driver.profileBeforeHolding(current(), transaction, mark, timeLeft);
        });
    }

    /** Ends a transaction that {@link #profileBeforeHolding} has begun in vain. The pool does not know of it. */
    void rollBackUnheldMark() throws SQLException {
        DriverView driver = marked;
        marked = null;
        if (driver != null && driver.state() != DriverView.State.IDLE) {
            driver.rollBack();
        }
    }

    private SessionProfile profile(TransactionId transaction, BorrowedConnection.Work<SessionProfile> query)
            throws SQLException {
        return route.profile(transaction, () -> {
            Map<String, String> settings = enlistment.readDeclaredSettings(current());
            SessionProfile profile = query.run().withSettings(settings);
            route.recordDefaultIsolation(requestedIsolation == 0 ? profile.isolation() : initialIsolation);
            return requestedIsolation() == 0 ? profile : profile.withoutIsolation();
        });
    }

    /** Finds the database of the physical connection. */
    Location locate() throws SQLException {
        guard.fetch();
        return enlistment.locate(current());
    }

    DriverView driver() throws SQLException {
        return guard.driver();
    }

    SqlRules rules() throws SQLException {
        return guard.rules();
    }

    void setReadOnly(boolean on) throws SQLException {
        readOnlyRequested = on;
        guard.setReadOnly(on, unwrapped);
    }

    /** Records that the application's attempt to reset the connection has failed here. */
    void restoreOnClose() {
        restoreOnClose = true;
    }

    /** Sets the check of whether closing the connection returns it to a pool. A shared connection must not be reset. */
    void setReturnsToPool(BooleanSupplier check) {
        returnsToPool = check;
    }

    /**
     * Makes {@link #close} undo the settings that the application has not reset. A rejection is unchecked, so it may skip
     * that reset, and Tomcat's pool would keep auto-commit off.
     */
    void expectRejection() {
        mayBeRejected = true;
    }

    /** Calls {@link #expectRejection} in a global transaction or a consistent read. */
    void onUse() {
        if (BranchScope.current().isPresent()) {
            expectRejection();
        }
    }

    /** Closes the connection. Undoing its own changes is otherwise left to the application and its pool. */
    void close() throws SQLException {
        retired.forEach(connection -> JdbcUtils.closeConnection(connection.view()));
        retired.clear();
        locks.close();
        if (restoreOnClose
                || borrowed().lockingSession() != null
                || (mayBeRejected && borrowed().isChanged() && returnsToPool.getAsBoolean())) {
            borrowed().close();
        } else {
            current().close();
        }
    }

    /** Records that statements may bypass the wrapper from now on. */
    void markUnwrapped() {
        unwrapped = true;
    }

    /** Records SQL that may run on the application's own connection. */
    void recordStatement(String sql) {
        statements.add(sql);
    }

    /** Whether another connection of the pool would serve the application equally. */
    boolean isReplaceable() throws SQLException {
        return !unwrapped
                && openStatements.isEmpty()
                && guard.driver().state() == DriverView.State.IDLE
                && !session().survivesCloseOf(borrowed())
                && !statements.mayHaveChangedSession(guard.driver().rules());
    }

    @Override
    public BorrowedConnection borrowed() {
        return guard.borrowed();
    }

    Connection current() {
        return guard.connection();
    }

    @Override
    public SessionState session() {
        return route.session();
    }

    @Override
    public void transferOwnership() throws SQLException {
        marked = null;
        BorrowedConnection own = borrowed();
        boolean inTransaction = guard.driver().state() == DriverView.State.OPEN;
        if (isSingleStatement()) {
            own.setAutoCommit(false);
        }
        replace();
        if (readOnlyRequested) {
            // Later work may write. The mode cannot change inside a transaction, such as one that setSchema has opened.
            if (inTransaction) {
                own.connection().commit();
            }
            own.setReadOnly(false);
        }
    }

    private void replace() throws SQLException {
        variables.capture();
        locks.beforeBranch();
        if (isOwn() && !session().modified() && session().survivesCloseOf(borrowed())) {
            enlistment.recordSchemaBeforeScope();
        }
        if (!isLazy() && (session().survivesCloseOf(borrowed()) || guard.isEnabled())) {
            // The calls that would undo this will reach the replacement.
            borrowed().markUnrestorable();
        }
        readOnlyRequested = isDeclaredReadOnly();
        switchToLazyConnection();
    }

    @Override
    public boolean isDeclaredReadOnly() throws SQLException {
        return isLazy() ? readOnlyRequested : guard.driver().isReadOnly(guard.connection());
    }

    @Override
    public void returnToPool() throws SQLException {
        rollBackUnheldMark();
        BorrowedConnection own = borrowed();
        DriverView.State state =
                isLazy() ? DriverView.State.IDLE : guard.driver().state();
        boolean inTransaction = state == DriverView.State.OPEN || state == DriverView.State.FAILED;
        boolean written = inTransaction && hasWritten(own.connection());
        boolean inUse = !written && !openStatements.isEmpty();
        replace();
        if (inUse) {
            retired.add(own);
        } else {
            own.close();
        }
        if (written) {
            BranchScope scope = BranchScope.current().orElseThrow();
            scope.branches().setRollbackOnly(AbortCode.UNSEEN_WORK, "a write used the unwrapped driver connection");
            throw Refusals.unwrapInConversation(scope.transaction());
        }
    }

    /** Continues without the current connection, which stays as it is until {@link #close}. */
    void retire() throws SQLException {
        BorrowedConnection own = borrowed();
        replace();
        retired.add(own);
    }

    private boolean hasWritten(Connection connection) {
        try {
            return guard.driver().hasWritten(connection);
        } catch (SQLException e) {
            // A failed transaction cannot be queried, so assume that it has written.
            return true;
        }
    }
}
