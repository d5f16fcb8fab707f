package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Follows the session behind one application connection, and makes it read-only where it must not write. */
final class SessionGuard {

    private final Dialects dialects;
    private final BooleanSupplier inBranch;
    private BorrowedConnection borrowed;
    private Connection connection;
    private boolean openedTransaction;
    private boolean guardsStatement;
    private @Nullable DriverView driver;
    private @Nullable SqlRules rules;
    private Attachment attachment = new Attachment.Own();
    private @Nullable ReadOnlySession readOnly;

    SessionGuard(Connection connection, Dialects dialects, BooleanSupplier inBranch) {
        this.borrowed = new BorrowedConnection(connection);
        this.connection = connection;
        this.dialects = dialects;
        this.inBranch = inBranch;
    }

    Connection connection() {
        return connection;
    }

    BorrowedConnection borrowed() {
        return borrowed;
    }

    Attachment attachment() {
        return attachment;
    }

    boolean isLazy() {
        return attachment instanceof Attachment.Lazy;
    }

    /** Records that the application's own connection is borrowed only when it is used. */
    void defer(SqlRules rulesOfPool) {
        attachment = new Attachment.Lazy(() -> {}, attachment);
        rules = rulesOfPool;
    }

    /** Continues with another connection, whose session is unknown. */
    void switchTo(BorrowedConnection other, Attachment kind) {
        attachment = kind;
        borrowed = other;
        connection = other.connection();
        openedTransaction = false;
        guardsStatement = false;
        driver = null;
        readOnly = null;
    }

    /** Resolves the driver view on first use, so that a lazy connection is not fetched just to inspect it. */
    DriverView driver() throws SQLException {
        detectSessionSwitch();
        DriverView cached = driver;
        if (cached == null) {
            if (attachment instanceof Attachment.Lazy lazy) {
                lazy.check().run();
            }
            cached = dialects.of(connection).driver(connection);
            driver = cached;
            rules = cached.rules();
            attachment = attachment.afterUse();
        }
        return cached;
    }

    /** Fetches a lazy connection, and fails if it leads elsewhere than the connection that it replaces. */
    void fetch() throws SQLException {
        driver();
    }

    /** Returns the rules of the product, without fetching a connection that replaces an earlier one. */
    SqlRules rules() throws SQLException {
        return rules == null ? driver().rules() : rules;
    }

    /** Returns the driver view if the connection has been used. */
    @Nullable
    DriverView cachedDriver() {
        return driver;
    }

    /** Drops the cached state of a session that a driver wrapper has left. A branch stays with its original session. */
    private void detectSessionSwitch() throws SQLException {
        if (!inBranch.getAsBoolean() && driver != null && !driver.isSessionOf(connection)) {
            ReadOnlySession previous = readOnly;
            readOnly = null;
            driver = dialects.of(connection).driver(connection);
            if (previous != null) {
                previous.disableInPreviousSession();
            }
        }
    }

    boolean isEnabled() {
        return readOnly != null && readOnly.isEnabled();
    }

    boolean wasDisabledExternally() {
        return readOnly != null && readOnly.wasDisabledExternally();
    }

    /** Makes the session read-only. */
    void enable() throws SQLException {
        readOnlySession().enable();
    }

    private ReadOnlySession readOnlySession() throws SQLException {
        detectSessionSwitch();
        if (readOnly == null) {
            readOnly = driver().readOnlySession(connection);
        }
        return readOnly;
    }

    /** Makes this auto-commit statement, which is executed next, read-only. {@code sql} is null if the text is unknown. */
    void enableForStatement(@Nullable String sql) throws SQLException {
        guardsStatement = sql != null
                && readOnlySession().prefersStatementGuard()
                && rules().traits(sql).likelyReadOnly();
        if (!guardsStatement) {
            enable();
        }
    }

    /** Forgets {@link #enableForStatement}. */
    void beforeExecution() {
        guardsStatement = false;
    }

    /** Whether the last statement was read-only because of this guard. */
    boolean coversStatement() {
        return guardsStatement || isEnabled();
    }

    /**
     * Makes a transaction that begins now read-only. A session setting would apply only to later ones.
     *
     * @param openedByPool whether an open transaction is not the application's but the pool's, such as that of its test query
     */
    void enableForTransaction(boolean openedByPool) throws SQLException {
        DriverView.State state = driver().state();
        if (state == DriverView.State.OPEN ? openedByPool && !openedTransaction : state != DriverView.State.FAILED) {
            openedTransaction = true;
            driver().readOnlySession(connection).enableForTransaction();
        }
    }

    /** Begins the transaction of the next statement, if it needs one. {@code strict} also rejects what read-only mode allows. */
    ReadOnlySession.@Nullable StatementGuard beginStatement(boolean strict) throws SQLException {
        if (guardsStatement) {
            return readOnlySession().beginStatement();
        }
        boolean checksWrites = strict
                && readOnly != null
                && readOnly.isEnabled()
                && readOnly.missesWrites()
                && connection.getAutoCommit()
                && driver().state() == DriverView.State.IDLE;
        return checksWrites ? readOnlySession().beginStatement() : null;
    }

    void disable() throws SQLException {
        detectSessionSwitch();
        if (readOnly != null) {
            BorrowedConnection.cleanUp(connection, readOnly::disable);
        }
    }

    /** Forwards the application's call; {@code unwrapped} is whether statements may bypass the wrapper. */
    void setReadOnly(boolean requested, boolean unwrapped) throws SQLException {
        if (readOnly != null && !unwrapped && connection.getAutoCommit()) {
            // A wrapper may return this session to a pool of its own now. The next statement sets the guard again.
            disable();
        }
        borrowed.setReadOnly(requested);
        if (readOnly != null) {
            readOnly.onDriverModeChanged();
        }
    }

    /** Ends read-only mode, and a transaction that has it: not every pool rolls back. */
    void resetBeforeClose() throws SQLException {
        detectSessionSwitch();
        if ((readOnly == null && !openedTransaction) || connection.isClosed()) {
            return;
        }
        boolean readOnlyTransaction = isEnabled() || (openedTransaction && driver().state() != DriverView.State.IDLE);
        if (readOnlyTransaction && !connection.getAutoCommit()) {
            BorrowedConnection.cleanUp(connection, connection::rollback);
        }
        if (isEnabled()) {
            // A later rollback would undo a setting that is made inside a transaction.
            BorrowedConnection.inAutoCommit(connection, () -> {
                disable();
                return true;
            });
        }
    }
}
