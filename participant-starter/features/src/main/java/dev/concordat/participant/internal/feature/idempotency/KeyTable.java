package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.TableSql;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.purge.Purge;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionSystemException;

/**
 * The table {@code concordat_idempotency}. A transaction commits only with an update of its own claim, and a claim is
 * deleted only under its row lock and without a result. So at most one transaction per key commits, whatever the
 * clocks show. Thread-safe.
 *
 * <p>Every caller competes for the key's <em>common row</em>, which is the only one that the application's own work
 * reads, and the only one of a key that was stored without owners. A user gets a <em>personal row</em> only after another user has committed the common one.
 */
final class KeyTable {

    private static final String OWN_CLAIM = " where id = ? and transaction_id = ? and result is null";

    private final KeyTransactions transactions;
    private final TableSql dialect;
    private final String table;
    private final String participant;

    /**
     * The committed state of a key.
     *
     * @param result null until the transaction has committed in this database
     * @param timedOut whether the transaction's timeout has passed
     */
    record Row(
            String id,
            TransactionId transaction,
            String argumentsHash,
            @Nullable String result,
            boolean timedOut) {}

    KeyTable(KeyTransactions transactions, TableSql dialect, String table, String participant) {
        this.transactions = transactions;
        this.dialect = dialect;
        this.table = table;
        this.participant = participant;
    }

    /** Claims the key if it is free, and returns its row. Returns empty after losing a race. */
    Optional<Row> claim(KeyedCall call, TransactionId transaction, Duration timeout) {
        try {
            return transactions.independently(jdbc -> claim(jdbc, call, transaction, timeout));
        } catch (DataAccessException | TransactionSystemException e) {
            if (isContention(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Optional<Row> claim(JdbcTemplate jdbc, KeyedCall call, TransactionId transaction, Duration timeout) {
        List<String> ids = call.rowIds(participant);
        // One statement reads both rows, so that it cannot miss a personal row whose common row is deleted meanwhile.
        Map<String, Row> rows = findAll(jdbc, ids);
        for (int i = ids.size() - 1; i >= 0; i--) {
            Row row = rows.get(ids.get(i));
            if (row != null && !deleteIfAbandoned(jdbc, row)) {
                if (!call.isOfAnotherUser(row)) {
                    return Optional.of(row);
                }
                return renew(jdbc, row) ? insert(jdbc, ids.get(1), call, transaction, timeout) : Optional.empty();
            }
        }
        return insert(jdbc, ids.get(0), call, transaction, timeout);
    }

    /** Locks a common row and keeps it as long as a new personal one. Otherwise a repeat could claim it, and run again. */
    private boolean renew(JdbcTemplate jdbc, Row common) {
        return jdbc.update(
                        "update " + table + " set created_at = default where id = ? and transaction_id = ?",
                        common.id(),
                        common.transaction().value())
                == 1;
    }

    private boolean isContention(@Nullable Throwable failure) {
        // A pool may close the connection after a query timeout, so that the rollback fails too.
        if (failure instanceof TransactionSystemException rollback) {
            return isContention(rollback.getApplicationException());
        }
        return failure instanceof DuplicateKeyException
                || failure instanceof ConcurrencyFailureException
                || failure instanceof QueryTimeoutException
                || (failure != null && failure.getCause() instanceof SQLException sql && dialect.isLockTimeout(sql));
    }

    /**
     * Moves a claim without a result to the call that has just resumed a saga, and returns false if there is none. Only that call can run in
     * the saga, so the claim's owner has died or has not resumed it yet.
     */
    boolean takeOver(KeyedCall call, String id, TransactionId transaction) {
        return transactions.independentlyFromReserve(jdbc -> jdbc.update(
                        "update " + table + " set transaction_id = ?, created_at = default"
                                + " where id = ? and arguments_hash = ? and result is null",
                        transaction.value(),
                        id,
                        call.argumentsHash())
                == 1);
    }

    /** Stores the result as a branch of the thread's transaction. Returns false if that has lost its claim. */
    boolean storeInBranch(String id, TransactionId transaction, String result) {
        return transactions.inBranch(jdbc -> store(jdbc, id, transaction, result));
    }

    /** Commits the result of a transaction that has no branch. Returns false if it has lost its claim. */
    boolean storeNow(String id, TransactionId transaction, String result) {
        return transactions.independently(jdbc -> store(jdbc, id, transaction, result));
    }

    /** Stores the result as a step of a saga. Returns false if the call has lost its claim, or the step is already cancelled. */
    boolean storeInStep(String id, TransactionId transaction, BranchKey step, String result) {
        return transactions.independentlyFromReserve(jdbc -> pending().addStep(jdbc, step, id, transaction)
                && store(jdbc, id, transaction, PendingResults.PREFIX + result));
    }

    /** Lets repeated calls return the result of a call that has suspended or committed its saga. */
    void publish(String id, TransactionId transaction) {
        transactions.independently(jdbc -> pending().publish(jdbc, id, transaction.value()));
    }

    void finishStep(BranchKey step, boolean committed) {
        transactions.independently(Wait.RECORD, jdbc -> pending().finishStep(jdbc, step, committed));
    }

    private PendingResults pending() {
        return new PendingResults(dialect, table, participant);
    }

    private boolean store(JdbcTemplate jdbc, String id, TransactionId transaction, String result) {
        return jdbc.update("update " + table + " set result = ?" + OWN_CLAIM, result, id, transaction.value()) == 1;
    }

    /**
     * Gives up the claim of a failed call, and returns the row of another transaction if that has the key. While a
     * prepared branch locks the claim, a marker row records that the claim is free as soon as the branch rolls back.
     */
    Optional<Row> release(KeyedCall call, String id, TransactionId transaction) {
        Optional<Row> left = transactions.independently(
                jdbc -> deleteUnlessLocked(jdbc, id, transaction) ? Optional.<Row>empty() : find(jdbc, id));
        if (left.filter(row -> row.transaction().equals(transaction) && row.result() == null)
                .isPresent()) {
            transactions.independently(jdbc -> insert(jdbc, marker(transaction), call, transaction, Duration.ZERO));
        }
        return left.filter(row -> !row.transaction().equals(transaction));
    }

    private boolean deleteIfAbandoned(JdbcTemplate jdbc, Row row) {
        return row.result() == null
                && (row.timedOut() || find(jdbc, marker(row.transaction())).isPresent())
                && deleteUnlessLocked(jdbc, row.id(), row.transaction());
    }

    /** Whether the transaction still has its claim, and has neither written its result nor failed. */
    boolean isRunning(Row claim) {
        return transactions.independently(jdbc -> tryLockClaim(jdbc, claim.id(), claim.transaction())
                && find(jdbc, marker(claim.transaction())).isEmpty());
    }

    private boolean deleteUnlessLocked(JdbcTemplate jdbc, String id, TransactionId transaction) {
        return tryLockClaim(jdbc, id, transaction)
                && jdbc.update("delete from " + table + OWN_CLAIM, id, transaction.value()) == 1;
    }

    private boolean tryLockClaim(JdbcTemplate jdbc, String id, TransactionId transaction) {
        return !jdbc.queryForList(
                        "select id from " + table + OWN_CLAIM + " for update skip locked", id, transaction.value())
                .isEmpty();
    }

    private Optional<Row> find(JdbcTemplate jdbc, String id) {
        return Optional.ofNullable(findAll(jdbc, List.of(id)).get(id));
    }

    private Map<String, Row> findAll(JdbcTemplate jdbc, List<String> ids) {
        return jdbc
                .query(
                        "select id, transaction_id, arguments_hash, result, " + dialect.olderThan("timeout_ms")
                                + " from " + table + (ids.size() == 1 ? " where id = ?" : " where id in (?, ?)"),
                        (row, number) -> new Row(
                                row.getString(1),
                                new TransactionId(row.getString(2)),
                                row.getString(3),
                                PendingResults.hideIfPending(row.getString(4)),
                                row.getBoolean(5)),
                        ids.toArray())
                .stream()
                .collect(Collectors.toMap(Row::id, row -> row));
    }

    /** A claim needs no flush: if it is lost, its transaction cannot store a result and aborts. */
    private Optional<Row> insert(
            JdbcTemplate jdbc, String id, KeyedCall call, TransactionId transaction, Duration timeout) {
        String sql = "insert into " + table
                + " (id, participant, operation, idempotency_key, arguments_hash, transaction_id, timeout_ms)"
                + " select ?, ?, ?, ?, ?, ?, ?" + dialect.claimClause();
        Object[] values = {
            id,
            participant,
            printable(call.operation()),
            printable(call.key()),
            call.argumentsHash(),
            transaction.value(),
            timeout.toMillis()
        };
        int inserted = jdbc.update(sql, statement -> {
            // A concurrent call may have claimed the key and prepared since the row was read.
            statement.setQueryTimeout(Math.toIntExact(timeout.toSeconds() + 1));
            new ArgumentPreparedStatementSetter(values).setValues(statement);
        });
        return inserted == 1
                ? Optional.of(new Row(id, transaction, call.argumentsHash(), null, false))
                : Optional.empty();
    }

    /** Creates the purge for the rows of this participant, or of a former name. */
    Purge<?> purge(ParticipantName name, String source, Duration retention) {
        return new Purge<>(
                "concordat_idempotency",
                source,
                new KeyPurge(transactions, dialect, table, name, retention),
                retention,
                System::nanoTime);
    }

    private static String marker(TransactionId transaction) {
        return "released:" + transaction.value();
    }

    /** These columns are only for operators, and PostgreSQL rejects NUL. */
    private static String printable(String text) {
        return text.replace('\0', '?');
    }
}
