package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;

/**
 * Proves at startup that XA works: prepares a branch that writes only its fence row, and rolls it back by name. It is an
 * ordinary branch of a transaction that no coordinator knows, so recovery aborts it if this process dies in between.
 */
final class XaTrial {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final MySqlDatabase database;
    private final Gid gid;

    XaTrial(MySqlDatabase database, Gid.Owner owner) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        this.database = database;
        this.gid = new Gid(
                owner,
                owner.key(owner.cluster(), TransactionId.of(System.currentTimeMillis(), random), new BranchId("trial")),
                TIMEOUT);
    }

    /**
     * Returns what went wrong, if anything.
     *
     * @throws DataAccessException if the database is unreachable
     */
    Optional<Diagnosis> run() {
        Xid xid = Xid.of(gid, database.schema());
        XaStatements xa = new XaStatements(database.isMariaDb(), xid);
        FenceTable fence = database.fence();
        try {
            database.jdbc().execute((ConnectionCallback<Boolean>) connection -> prepare(connection, xa, fence));
        } catch (DataAccessException e) {
            if (MySqlErrors.of(e) == 0 || SqlStates.of(e).startsWith("08")) {
                throw e;
            }
            return Optional.of(diagnose(e));
        }
        new MySqlBranchStore(database).rollBack(gid.owner(), gid.format(), null);
        return Optional.empty();
    }

    private boolean prepare(Connection connection, XaStatements xa, FenceTable fence) throws SQLException {
        try {
            xa.start(connection, List.of());
            xa.prepare(connection, List.of(fence.insertWork(gid.owner(), gid.key())), database.isMariaDb());
            // Fails if the transaction is still bound to this session.
            try (Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery(fence.selectKind(gid.owner(), gid.key()))) {
                if (row.next() && row.getString(1).equals("work")) {
                    throw new SQLException(
                            "the fence row of a prepared branch is visible", "HY000", MySqlErrors.XA_ERROR);
                }
            }
            return true;
        } catch (SQLException e) {
            BorrowedConnection.discard(connection);
            throw e;
        }
    }

    private Diagnosis diagnose(DataAccessException e) {
        if (MySqlErrors.isTableUnavailable(e)) {
            return new Diagnosis(
                    "this user may not insert rows into the table " + FenceTable.NAME,
                    "Grant SELECT, INSERT and DELETE on " + FenceTable.NAME + " to the user of the application.");
        }
        return new Diagnosis(
                "a trial XA transaction failed: " + e.getMostSpecificCause().getMessage(),
                "Connect directly to MySQL or MariaDB, not through a proxy that shares sessions. " + FenceTable.NAME
                        + " must be an InnoDB table, and on MariaDB sql_mode must not be ORACLE.");
    }
}
