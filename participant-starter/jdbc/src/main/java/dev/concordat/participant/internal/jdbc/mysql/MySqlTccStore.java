package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.spi.Enlistment;
import java.util.Optional;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.StatementCallback;

/**
 * The statements for MySQL and MariaDB. Reads are separate from writes, because InnoDB locks the rows and gaps that a writing
 * statement reads, and a prepared branch may hold them.
 */
final class MySqlTccStore extends TccStore {

    private static final Logger LOG = LoggerFactory.getLogger(MySqlTccStore.class);

    MySqlTccStore(DataSource dataSource, Gid.Owner owner, String table, String fence) {
        super(dataSource, new MySqlTableSql(), owner, table, fence);
    }

    @Override
    public boolean insert(Enlistment enlistment, String name, State state, String arguments) {
        BranchKey key = enlistment.branch();
        try {
            jdbc.update(
                    "insert into " + table + " " + COLUMNS + " values (?, ?, ?, ?, ?, ?, ?, ?)",
                    keyParameters(
                            key,
                            owner.clusterOf(key),
                            name,
                            state.text(),
                            arguments,
                            enlistment.timeLeft().toMillis()));
        } catch (DuplicateKeyException exists) {
            return false;
        }
        return enlistment
                .call()
                .map(call -> jdbc.queryForList(findTombstoneSql(), keyParameters(call))
                        .isEmpty())
                .orElse(true);
    }

    @Override
    public Optional<Call> close(BranchKey key, State finalState) {
        Optional<Call> call =
                jdbc
                        .query(lockOpenSql(finalState), TccStore::mapCall, keyParameters(key, owner.clusterOf(key)))
                        .stream()
                        .findFirst();
        if (call.isPresent()) {
            jdbc.update(closeRowSql(finalState), keyParameters(key));
            insertFenceRow(key, finalState);
        }
        return call;
    }

    /** Avoids {@code on duplicate key update}, which needs the UPDATE privilege on the fence. */
    @Override
    public void insertFenceRow(BranchKey key, State finalState) {
        try {
            insertFenceRow(key, finalState, "");
        } catch (DuplicateKeyException exists) {
            LOG.debug("The fence row of a TCC branch exists already, branch={}", key);
        }
    }

    @Override
    protected boolean isKnownIntact() {
        return false;
    }

    @Override
    public Runnable limitLockWaits() {
        jdbc.execute(set("@concordat_tcc_{v} = @@session.{v}, session {v} = cast(least(@@session.{v}, "
                + HANDLER_WAIT_SECONDS + ") as unsigned)"));
        return () -> jdbc.execute((StatementCallback<Boolean>) statement -> {
            BorrowedConnection.cleanUp(
                    statement.getConnection(),
                    () -> statement.execute(set("session {v} = cast(@concordat_tcc_{v} as unsigned)")));
            return true;
        });
    }

    private static String set(String assignment) {
        return "set " + assignment.replace("{v}", "innodb_lock_wait_timeout") + ", "
                + assignment.replace("{v}", "lock_wait_timeout");
    }

    @Override
    protected String ageExpression() {
        return sql().ageMillis("created_at");
    }
}
