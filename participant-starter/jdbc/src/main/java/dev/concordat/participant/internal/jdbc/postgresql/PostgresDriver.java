package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.ReadOnlySession;
import dev.concordat.participant.internal.jdbc.dialect.SessionDefaults;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.participant.internal.jdbc.dialect.SessionVariables;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ResultSetExtractor;
import org.springframework.util.ClassUtils;

/**
 * Exposes the session state that the driver has already received, without querying the server. With a driver other than
 * pgjdbc, all state is unknown.
 */
final class PostgresDriver implements DriverView {

    static final boolean PRESENT =
            ClassUtils.isPresent("org.postgresql.core.BaseConnection", PostgresDriver.class.getClassLoader());

    static final String PROFILE = "select pg_catalog.current_database() || pg_catalog.current_schemas(false)::text,"
            + " current_user::text, pg_catalog.current_setting('transaction_isolation')";

    private static final String DEFAULTS = "select pg_catalog.current_setting('default_transaction_isolation'),"
            + " pg_catalog.current_setting('default_transaction_read_only')";

    private final @Nullable Connection physical;
    private final PostgresRules rules;
    private final HeldSettings heldSettings;

    /** The start of the held transaction, until its first statement or savepoint. */
    private @Nullable HeldStart heldStart;

    PostgresDriver(Connection connection, PostgresRules rules, HeldSettings heldSettings) throws SQLException {
        this.heldSettings = heldSettings;
        this.physical = find(connection);
        this.rules = rules;
    }

    /** Returns pgjdbc's connection; null if there is none, or a wrapper does not expose it. */
    static @Nullable Connection find(Connection connection) throws SQLException {
        return PRESENT ? Pgjdbc.find(connection) : null;
    }

    @Override
    public PostgresRules rules() {
        return "off".equals(setting("standard_conforming_strings")) ? rules.withBackslashEscapes() : rules;
    }

    @Override
    public Optional<Sql.Action> socketCloser() {
        return Optional.ofNullable(physical).map(session -> () -> BorrowedConnection.discard(session));
    }

    @Override
    public boolean isReadOnly(Connection connection) throws SQLException {
        return connection.isReadOnly();
    }

    @Override
    public boolean hasWritten(Connection connection) throws SQLException {
        return Sql.query(
                connection,
                "select pg_catalog.pg_current_xact_id_if_assigned()",
                row -> row.next() && row.getString(1) != null);
    }

    @Override
    public SessionProfile profile(Connection connection) throws SQLException {
        return query(connection, PROFILE, PostgresDriver::readProfile);
    }

    /** Runs a query, and leaves no transaction open that was not open before. */
    <T> T query(Connection connection, String sql, ResultSetExtractor<T> extractor) throws SQLException {
        // Switching the mode sends nothing while no transaction is open.
        return physical != null && state() == State.IDLE
                ? BorrowedConnection.inAutoCommit(physical, () -> Sql.query(physical, sql, extractor))
                : Sql.query(connection, sql, extractor);
    }

    @Override
    public SessionVariables variables() {
        return new PostgresVariables(this);
    }

    @Override
    public SessionProfile profileBeforeHolding(
            Connection connection, TransactionId transaction, String mark, Duration timeLeft) throws SQLException {
        if (physical == null || state() != State.IDLE || physical.getAutoCommit() || physical.isReadOnly()) {
            return profile(connection);
        }
        heldStart = new HeldStart(physical, heldSettings, heldSettings.batch(transaction, mark, timeLeft));
        return heldStart.begin();
    }

    /** Lets the first statement of a held transaction find it without a snapshot. The driver may have written a large object. */
    void dropUnusedSnapshot() throws SQLException {
        if (heldStart != null && physical != null && heldStart.hasSnapshot() && !hasWritten(physical)) {
            heldStart.restart();
        }
    }

    /** Records that the transaction has a statement or savepoint, so that it cannot begin again. */
    void markUsed() {
        heldStart = null;
    }

    /** Applies the {@link HeldSettings}, unless {@link #profileBeforeHolding} has done so. */
    void markHeld(Connection connection, TransactionId transaction, String mark, Duration timeLeft)
            throws SQLException {
        if (PostgresConversation.sessionName(transaction, mark).equals(setting("application_name"))) {
            return;
        }
        markUsed();
        HeldSettings.Batch settings = heldSettings.batch(transaction, mark, timeLeft);
        try (Statement statement = connection.createStatement()) {
            statement.execute("show " + HeldSettings.IDLE_TIMEOUT + "; " + settings.sql());
            ResultSet row = statement.getResultSet();
            row.next();
            settings.correct(statement, row.getString(1));
        }
    }

    /** {@code setSchema} replaces the whole search path, of which {@code getSchema} returns one entry. */
    @Override
    public Optional<String> schemaResetSql(Connection connection) throws SQLException {
        String path =
                variables().read(connection, Set.of(SessionVariables.SCHEMA)).get(SessionVariables.SCHEMA);
        // Only SET makes the driver drop the statements that it has prepared for the other schema.
        return Optional.of(
                "set search_path to default; select pg_catalog.set_config('search_path', %s, false)".formatted(path));
    }

    static SessionProfile readProfile(ResultSet row) throws SQLException {
        if (!row.next()) {
            throw new SQLException("The server did not return the schema of the session");
        }
        return new SessionProfile(row.getString(1), row.getString(2), isolation(row.getString(3)));
    }

    private static int isolation(String name) {
        return switch (name) {
            case "serializable" -> Connection.TRANSACTION_SERIALIZABLE;
            case "repeatable read" -> Connection.TRANSACTION_REPEATABLE_READ;
            default -> Connection.TRANSACTION_READ_COMMITTED;
        };
    }

    @Override
    public SessionDefaults defaults(Connection connection) throws SQLException {
        return query(connection, DEFAULTS, row -> {
            row.next();
            return new SessionDefaults(
                    isolation(row.getString(1)),
                    Connection.TRANSACTION_REPEATABLE_READ,
                    row.getString(2).equals("on"));
        });
    }

    /** Returns a value that identifies the session's open transaction; null if the session cannot be queried. */
    @Nullable
    String transactionStart() {
        if (physical == null || state() == State.FAILED) {
            return null;
        }
        try (Statement statement = physical.createStatement();
                ResultSet row = statement.executeQuery("select extract(epoch from pg_catalog.now())::text")) {
            return row.next() ? row.getString(1) : null;
        } catch (SQLException broken) {
            // The branch's next statement or its vote reports the failure.
            return null;
        }
    }

    @Override
    public ReadOnlySession readOnlySession(Connection connection) {
        return new PostgresReadOnlySession(connection, this);
    }

    @Override
    public boolean isSessionOf(Connection connection) {
        try {
            return physical == null || Pgjdbc.isSameSession(physical, Pgjdbc.find(connection));
        } catch (SQLException closed) {
            return true;
        }
    }

    @Override
    public boolean isSessionOf(Statement statement) {
        try {
            return physical == null || Pgjdbc.owns(physical, statement);
        } catch (SQLException closed) {
            return true;
        }
    }

    /** The physical connection, for cleaning up a session that a wrapper has left; null if closed or unknown. */
    @Nullable
    Connection physical() throws SQLException {
        return physical == null || physical.isClosed() ? null : physical;
    }

    @Override
    public void rollBack() throws SQLException {
        Connection open = physical();
        if (open != null && !open.getAutoCommit()) {
            BorrowedConnection.cleanUp(open, open::rollback);
        }
    }

    @Override
    public State state() {
        return physical == null ? State.UNKNOWN : Pgjdbc.state(physical);
    }

    /** Returns a setting that the server reports automatically; null if it does not, as with some older versions. */
    @Nullable
    String setting(String name) {
        return physical == null ? null : Pgjdbc.setting(physical, name);
    }

    /** Returns the login role of the connection, regardless of later role changes; null if unknown. */
    @Nullable
    String login() throws SQLException {
        return physical == null ? null : physical.getMetaData().getUserName();
    }
}
