package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.RowVersions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** A row's {@code xmin} has the low 32 bits of its writer's id. The rest follows from the distance to a recent id. */
final class PostgresRowVersions implements RowVersions {

    private static final String WRITER =
            "(%1$s + ((xmin::text::bigint - %1$s + 2147483648) & 4294967295) - 2147483648)";
    private static final String NEXT_TO_COMMIT = "txid_snapshot_xmax(txid_current_snapshot())";

    /** No other transaction's uncommitted version is visible. A write under a savepoint has a later id than its transaction. */
    @Override
    public String isOwn() {
        String writer = WRITER.formatted("txid_current()");
        return "case when " + writer + " >= txid_current() then txid_status(" + writer
                + ") = 'in progress' else false end";
    }

    @Override
    public @Nullable String snapshot(Connection connection) throws SQLException {
        return switch (Pgjdbc.state(connection)) {
            case OPEN -> querySnapshot(connection);
            case IDLE -> BorrowedConnection.inAutoCommit(connection, () -> querySnapshot(connection));
            case FAILED, UNKNOWN -> null;
        };
    }

    private static String querySnapshot(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("select txid_current_snapshot()::text");
                ResultSet row = statement.executeQuery()) {
            row.next();
            return row.getString(1);
        }
    }

    /**
     * A frozen row may seem to come from the future, which has no status. A snapshot lists no subtransactions, so it may seem to include
     * a write under a savepoint.
     */
    @Override
    public String isCommittedAfter(String snapshot) {
        String writer = WRITER.formatted(NEXT_TO_COMMIT);
        return "case when " + writer + " not between 3 and " + NEXT_TO_COMMIT
                + " - 1 then false when txid_visible_in_snapshot(" + writer + ", '" + snapshot
                + "') then false else txid_status(" + writer + ") = 'committed' end";
    }
}
