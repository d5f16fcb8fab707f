package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql.Violation;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Runs a query in the session that holds a read view, so that it returns what the application's own session would have. */
final class MySqlSessionReader implements SnapshotSql.SessionReader {

    private static final int TABLE_DEFINITION_CHANGED = 1412;

    private final Connection session;
    private final SchemaChanges changes;
    private final QueryInspector inspector;
    private @Nullable SessionSettings initialState;

    MySqlSessionReader(Connection session, SchemaChanges changes) {
        this.session = session;
        this.changes = changes;
        this.inspector = new QueryInspector(session);
    }

    @Override
    public @Nullable Object execute(Connection own, String sql, SnapshotSql.Execution execution) throws SQLException {
        if (initialState == null) {
            initialState = SessionSettings.of(session);
        }
        SessionSettings ownState = SessionSettings.of(own);
        requireReproducible(ownState, initialState);
        boolean sameAccount = ownState.account().equals(initialState.account());
        QueryInspector.Dependencies dependencies = inspector.inspect(sql, ownState, sameAccount);
        if (!sameAccount) {
            requirePrivileges(own, sql);
        }
        Object result = run(
                execution,
                ownState.withUserVariables(own, dependencies.userVariables()),
                initialState.withUserVariables(session, dependencies.userVariables()));
        changes.requireUnchanged(session, dependencies.tables());
        return result;
    }

    private static void requireReproducible(SessionSettings own, SessionSettings shared) throws Violation {
        if (!own.schema().equals(shared.schema())) {
            throw Violation.unversioned("the connection uses the schema '" + own.schema() + "', and the snapshot '"
                    + shared.schema() + "'. Use one DataSource per schema, or qualify the names of tables");
        }
        if (own.hasFixedClock() || shared.hasFixedClock()) {
            throw Violation.unversioned(
                    "the pool has set the session's timestamp, which a snapshot cannot reproduce. Remove that");
        }
    }

    /** The server checks privileges when it prepares a statement. The snapshot's account must not lend its own. */
    private static void requirePrivileges(Connection own, String sql) throws SQLException {
        Connection connection = Rows.unfiltered(own);
        try (PreparedStatement statement = connection.prepareStatement("prepare concordat_check from ?")) {
            statement.setString(1, sql);
            statement.execute();
        }
        MySqlDatabase.execute(connection, "deallocate prepare concordat_check");
    }

    private @Nullable Object run(SnapshotSql.Execution execution, SessionSettings own, SessionSettings shared)
            throws SQLException {
        try {
            own.applyTo(session, shared);
            return execution.run();
        } catch (SQLException e) {
            throw e.getErrorCode() == TABLE_DEFINITION_CHANGED ? Violation.changed("a table") : e;
        } finally {
            BorrowedConnection.cleanUp(session, () -> shared.applyTo(session, own));
        }
    }
}
