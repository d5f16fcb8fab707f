package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Begins a held transaction on an idle session: reads its profile and applies the {@link HeldSettings}, in one round trip.
 *
 * <p>One prepared query can do all that, but it takes the transaction's first snapshot. That would fix the data of a higher
 * isolation level too early, and make the application's SET TRANSACTION fail. Such a transaction begins again, with the
 * query in a transaction of its own, and so do all later ones of the DataSource.
 */
final class HeldStart {

    private static final String IDLE_TIMEOUT = "pg_catalog.current_setting('" + HeldSettings.IDLE_TIMEOUT + "')";
    private static final String IN_ONE_QUERY = "begin; " + PostgresDriver.PROFILE
            + ", pg_catalog.set_config('application_name', ?, true)" + ", pg_catalog.set_config('"
            + HeldSettings.IDLE_TIMEOUT + "', least(?, nullif((extract(epoch from " + IDLE_TIMEOUT
            + "::interval) * 1000)::bigint, 0))::text, true)";

    private final Connection physical;
    private final HeldSettings shared;
    private final HeldSettings.Batch settings;
    private boolean hasSnapshot;

    HeldStart(Connection physical, HeldSettings shared, HeldSettings.Batch settings) {
        this.physical = physical;
        this.shared = shared;
        this.settings = settings;
    }

    SessionProfile begin() throws SQLException {
        // Without auto-commit, the driver would add its own BEGIN, and a savepoint if it has the option autosave.
        SessionProfile profile = BorrowedConnection.inAutoCommit(
                physical, shared.avoidsSnapshots() ? this::beginWithoutSnapshot : this::beginInOneQuery);
        return hasSnapshot && profile.isolation() != Connection.TRANSACTION_READ_COMMITTED ? restart() : profile;
    }

    boolean hasSnapshot() {
        return hasSnapshot;
    }

    /** Replaces the transaction, which must have no work or savepoint yet, by one without a snapshot. */
    SessionProfile restart() throws SQLException {
        shared.avoidSnapshots();
        hasSnapshot = false;
        physical.rollback();
        return begin();
    }

    private SessionProfile beginInOneQuery() throws SQLException {
        try (PreparedStatement statement = physical.prepareStatement(IN_ONE_QUERY)) {
            statement.setString(1, settings.name());
            statement.setLong(2, settings.wantedMillis());
            statement.execute();
            statement.getMoreResults();
            hasSnapshot = true;
            return PostgresDriver.readProfile(statement.getResultSet());
        }
    }

    private SessionProfile beginWithoutSnapshot() throws SQLException {
        try (Statement statement = physical.createStatement()) {
            statement.execute(
                    "begin; " + PostgresDriver.PROFILE + ", " + IDLE_TIMEOUT + "; commit and chain; " + settings.sql());
            statement.getMoreResults();
            ResultSet row = statement.getResultSet();
            SessionProfile profile = PostgresDriver.readProfile(row);
            settings.correct(statement, row.getString(4));
            return profile;
        }
    }
}
