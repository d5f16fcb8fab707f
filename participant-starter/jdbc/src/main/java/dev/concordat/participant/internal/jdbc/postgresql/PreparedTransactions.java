package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore.PreparedTransaction;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.spi.PreparedBranch;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.StatementCallback;

/**
 * Lists and finishes this participant's prepared transactions in one database. Lists include those of every role,
 * because a transaction that this service may not finish still exists. Those of other participants are never changed.
 */
final class PreparedTransactions {

    private static final Logger LOG = LoggerFactory.getLogger(PreparedTransactions.class);

    private static final String QUERY = "select p.gid, coalesce(p.owner::text, 'that was dropped') as owner,"
            + " current_user::text as self, coalesce(p.owner = current_user or me.rolsuper, false) as ours,"
            + " coalesce((select pg_catalog.pg_has_role(current_user, r.oid, 'MEMBER')"
            + " from pg_catalog.pg_roles r where r.rolname = p.owner), false) as ours_as_member,"
            + " extract(epoch from clock_timestamp() - p.prepared) * 1000 as age"
            + " from pg_catalog.pg_prepared_xacts p"
            + " join pg_catalog.pg_roles me on me.rolname = current_user"
            + " where p.database = current_database() and starts_with(p.gid, ?) order by p.prepared";

    private final JdbcOperations jdbc;
    private final WarnOnce warned = new WarnOnce();

    PreparedTransactions(DataSource phaseTwo) {
        this.jdbc = IndependentJdbc.of(phaseTwo);
    }

    private static PreparedTransaction mapRow(ResultSet row) throws SQLException {
        return new PreparedTransaction(
                row.getString("gid"),
                row.getString("owner"),
                row.getString("self"),
                row.getBoolean("ours"),
                row.getBoolean("ours_as_member"));
    }

    Optional<PreparedTransaction> find(Gid.Owner owner, BranchKey key) {
        return jdbc.query(QUERY, (row, number) -> mapRow(row), Gid.prefix(owner, key)).stream()
                .findFirst();
    }

    boolean isPrepared(String gid) {
        return jdbc.query(QUERY, (row, number) -> mapRow(row), gid).stream()
                .anyMatch(transaction -> transaction.gid().equals(gid));
    }

    List<PreparedBranch> all(Gid.Owner owner) {
        return jdbc.query(QUERY, (row, number) -> read(owner, row), Gid.PREFIX).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    List<Gid> ofAnyParticipant() {
        return jdbc
                .query(
                        "select gid from pg_catalog.pg_prepared_xacts where database = current_database()",
                        (row, number) -> Gid.parse(row.getString(1)))
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns this participant's prepared transactions that this service may not finish, oldest first. */
    List<PreparedTransaction> foreign(Gid.Owner owner) {
        return jdbc.query(QUERY, (row, number) -> mapRow(row), Gid.PREFIX).stream()
                .filter(transaction -> transaction.isForeign()
                        && Gid.parse(owner, transaction.gid()).isPresent())
                .toList();
    }

    private Optional<PreparedBranch> read(Gid.Owner owner, ResultSet row) throws SQLException {
        PreparedTransaction transaction = mapRow(row);
        // A clock that was set back must not make an age negative.
        Duration age = Duration.ofMillis(Math.max(0, row.getLong("age")));
        Optional<Gid> ownGid = Gid.parse(owner, transaction.gid());
        if (ownGid.isPresent() && transaction.isForeign()) {
            warnOnce(transaction);
        }
        return ownGid.map(gid -> new PreparedBranch(gid.key(), age, gid.timeout()));
    }

    private void warnOnce(PreparedTransaction transaction) {
        if (warned.tryAcquire(transaction.gid())) {
            LOG.warn(
                    "This service's role is not allowed to finish a prepared"
                            + " branch, gid={}, owner={}, self={}, remedy={}",
                    transaction.gid(),
                    transaction.owner(),
                    transaction.serviceRole(),
                    "GRANT " + transaction.owner() + " TO " + transaction.serviceRole());
        }
    }

    /**
     * Needs a connection in auto-commit mode, which those of phase two are.
     *
     * @return false if the wait for synchronous standbys may have been canceled
     */
    boolean commit(String gid, @Nullable String role) {
        return execute("commit prepared '" + gid + "'", role);
    }

    void rollBack(String gid, @Nullable String role) {
        execute("rollback prepared '" + gid + "'", role);
    }

    private boolean execute(String sql, @Nullable String role) {
        return Boolean.TRUE.equals(jdbc.execute((StatementCallback<Boolean>)
                statement -> role == null ? execute(statement, sql) : executeAs(statement, role, sql)));
    }

    private static boolean execute(Statement statement, String sql) throws SQLException {
        statement.execute(sql);
        return !ReplicationBarrier.mayHaveBeenCanceled(statement);
    }

    private static boolean executeAs(Statement statement, String role, String sql) throws SQLException {
        statement.execute("select set_config('concordat.former_role', current_setting('role'), false)");
        statement.execute("set role " + PrepareRole.quoted(role));
        return BorrowedConnection.thenCleanUp(
                statement.getConnection(),
                () -> execute(statement, sql),
                () -> statement.execute("select set_config('role', current_setting('concordat.former_role'), false)"));
    }
}
