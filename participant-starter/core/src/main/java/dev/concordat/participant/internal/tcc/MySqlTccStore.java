package dev.concordat.participant.internal.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.purge.PurgeSql;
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
        super(dataSource, owner, table, fence);
    }

    @Override
    boolean insert(Enlistment enlistment, String name, State state, String arguments) {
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
    Optional<Call> close(BranchKey key, State finalState) {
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
    void insertFenceRow(BranchKey key, State finalState) {
        try {
            insertFenceRow(key, finalState, "");
        } catch (DuplicateKeyException exists) {
            LOG.debug("The fence row of a TCC branch exists already, branch={}", key);
        }
    }

    @Override
    PurgeSql purgeSql() {
        return PurgeSql.MYSQL;
    }

    @Override
    boolean isKnownIntact() {
        return false;
    }

    @Override
    Runnable limitLockWaits() {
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

    /** InnoDB's durability is a setting of the server. */
    @Override
    String durableCommitClause() {
        return "";
    }

    @Override
    String ifAbsentClause() {
        return "on duplicate key update branch = branch";
    }

    @Override
    String ageExpression() {
        return "timestampdiff(microsecond, created_at, utc_timestamp(6)) div 1000";
    }
}
