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
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The connection to which an {@link EnlistingConnection} forwards. In a conversation, it switches between the
 * application's connection, that of the held transaction, and a lazy replacement.
 */
final class TargetConnection implements ApplicationConnection {

    private final SessionGuard guard;
    private final BranchEnlistment enlistment;
    private final Replacements replacements;
    private final ConnectionRoute route;
    private final SessionLocks locks;
    private final ConnectionVariables variables;
    private final ConnectionModes modes;
    private final ProfileReader profiles;
    private final SessionUse use;
    private final ConnectionCloser closer;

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

    TargetConnection(SessionGuard guard, BranchEnlistment enlistment, Replacements replacements) {
        this.route = new ConnectionRoute(enlistment);
        this.locks = new SessionLocks(guard, route, enlistment);
        this.variables = new ConnectionVariables(guard, route, enlistment);
        this.modes = new ConnectionModes(guard, route, enlistment.readConflicts());
        this.profiles = new ProfileReader(guard, route, modes, enlistment);
        this.use = new SessionUse(guard);
        this.closer = new ConnectionCloser(guard, locks);
        this.guard = guard;
        this.enlistment = enlistment;
        this.replacements = replacements;
    }

    /** Switches to a connection that is fetched only for work outside the held transaction. */
    void switchToLazyConnection() throws SQLException {
        BorrowedConnection replacement = new BorrowedConnection(replacements.get(locks, this::setUp));
        route.applyTo(replacement);
        modes.applyTo(replacement);
        guard.switchTo(
                replacement,
                new Attachment.Lazy(() -> route.requireSame(replacement.connection()), new Attachment.Replacement()));
        use.onReplacement();
    }

    private void setUp(Connection fetched) throws SQLException {
        if (session().hasSchema() && enlistment.expectsConversation()) {
            rememberSchema(enlistment.driver(fetched), fetched);
        }
        modes.applyIsolationTo(borrowed(), fetched);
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
        return guard.isLazy();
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

    ConnectionModes modes() {
        return modes;
    }

    ProfileReader profiles() {
        return profiles;
    }

    SessionUse use() {
        return use;
    }

    ConnectionCloser closer() {
        return closer;
    }

    @Override
    public boolean isSingleStatement() {
        return modes.isSingleStatement();
    }

    /** If a conversation takes the connection over, the application's reset will reach only the replacement. */
    void beforeSchemaChange() throws SQLException {
        if ((isOwn() || !isLazy()) && !session().hasSchema() && enlistment.expectsConversation()) {
            rememberSchema(guard.driver(), current());
        }
    }

    @Override
    public int requestedIsolation() {
        return modes.requestedIsolation();
    }

    @Override
    public SessionProfile profile(TransactionId transaction) throws SQLException {
        return profiles.read(transaction);
    }

    @Override
    public SessionProfile profileBeforeHolding(TransactionId transaction, String mark, Duration timeLeft)
            throws SQLException {
        return profiles.readBeforeHolding(transaction, mark, timeLeft);
    }

    /** Finds the database of the physical connection. */
    Location locate() throws SQLException {
        guard.fetch();
        return enlistment.locate(current());
    }

    /** Like {@link #locate}, but finds only a database that phase two has reached, and changes nothing. */
    Optional<Location.Found> findKnown() throws SQLException {
        return enlistment.findKnown(current());
    }

    DriverView driver() throws SQLException {
        return guard.driver();
    }

    SqlRules rules() throws SQLException {
        return guard.rules();
    }

    /** Whether another connection of the pool would serve the application equally. */
    boolean isReplaceable() throws SQLException {
        return !use.isUnwrapped()
                && !use.hasOpenStatements()
                && guard.driver().state() == DriverView.State.IDLE
                && !session().survivesCloseOf(borrowed())
                && !use.mayHaveChangedSession(guard.driver().rules());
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
        profiles.markHeld();
        BorrowedConnection own = borrowed();
        boolean inTransaction = guard.driver().state() == DriverView.State.OPEN;
        if (isSingleStatement()) {
            own.setAutoCommit(false);
        }
        replace();
        if (modes.isDeclaredReadOnly()) {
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
        modes.capture();
        switchToLazyConnection();
    }

    @Override
    public boolean isDeclaredReadOnly() throws SQLException {
        return modes.isDeclaredReadOnly();
    }

    @Override
    public void returnToPool() throws SQLException {
        profiles.rollBackUnheldMark();
        BorrowedConnection own = borrowed();
        DriverView.State state =
                isLazy() ? DriverView.State.IDLE : guard.driver().state();
        boolean inTransaction = state == DriverView.State.OPEN || state == DriverView.State.FAILED;
        boolean written = inTransaction && hasWritten(own.connection());
        boolean inUse = !written && use.hasOpenStatements();
        replace();
        if (inUse) {
            closer.retire(own);
        } else {
            own.close();
        }
        if (written) {
            BranchScope scope = BranchScope.current().orElseThrow();
            scope.branches().setRollbackOnly(AbortCode.UNSEEN_WORK, "a write used the unwrapped driver connection");
            throw Refusals.unwrapInConversation(scope.transaction());
        }
    }

    /** Continues without the current connection, which stays as it is until the application closes its own. */
    void retire() throws SQLException {
        BorrowedConnection own = borrowed();
        replace();
        closer.retire(own);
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
