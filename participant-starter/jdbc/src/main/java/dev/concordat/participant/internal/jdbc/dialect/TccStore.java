package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.spi.Enlistment;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The records of TCC branches in {@code concordat_tcc}, accessed in the current local transaction. A try and its cancel meet on the
 * table's key. The fence table gets a row only when a branch is closed, so its rows mean the same as for a prepared branch.
 * Thread-safe.
 */
public abstract class TccStore {

    protected static final String KEY = "transaction_id = ? and branch = ? and participant = ?";
    public static final String OPEN = "state in ('trying', 'tried')";
    /**
     * The state, for conditions beside {@link #KEY}. On the bare column, PostgreSQL prefers the index of open records to the key,
     * and reads all of them.
     */
    private static final String UNINDEXED_STATE = "concat(state)";

    private static final String IS_OPEN = UNINDEXED_STATE + " in ('trying', 'tried')";
    private static final String IS_TRIED = UNINDEXED_STATE + " = 'tried'";

    private static final String IS_WAITING_STEP =
            "(branch like '" + StepIds.likePattern() + "' and failures = 0 and resolution is null)";
    public static final String COLUMNS =
            "(transaction_id, branch, participant, coordinator, name, state, arguments, timeout_ms)";
    protected static final String FENCE_COLUMNS = "(transaction_id, branch, participant, coordinator, kind)";

    /** Limits the wait for a try or handler that holds the row; the order is then retried. */
    private static final int WAIT_SECONDS = Wait.RECORD.serverSeconds();

    /** Limits each lock wait of a handler, which is then retried. */
    protected static final int HANDLER_WAIT_SECONDS = Wait.RECORD.serverSeconds();

    private static final int OVERDUE_MILLIS = 1_000;
    private static final int MAX_LISTED = 10_000;
    private static final int MAX_ERROR = 500;

    protected final JdbcTemplate jdbc;
    protected final Gid.Owner owner;
    public final String table;
    public final String fence;
    private final TableSql sql;

    /** The transaction at which the next listing of waiting steps begins. */
    private volatile String nextSaga = "";

    /** The state of a record. Only an external try is visible while it is {@code TRYING}. */
    public enum State {
        TRYING,
        TRIED,
        CONFIRMED,
        CANCELLED;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        public String fenceKind() {
            return this == CONFIRMED ? "work" : "tombstone";
        }
    }

    /**
     * The stored call of a try; the values are JSON.
     *
     * @param overdue whether it has failed or been open for long enough that an operator may have intervened
     */
    public record Call(
            String name, String arguments, @Nullable String result, boolean overdue) {}

    /**
     * An open branch.
     *
     * @param failing whether its handler has failed
     * @param resolution the outcome that an operator has set; null unless the decision was lost
     */
    public record OpenRecord(
            PreparedBranch branch,
            boolean failing,
            @Nullable String resolution) {

        /** Whether this is a saga step that only waits for its order, which may take days. */
        public boolean isWaitingStep() {
            return !failing
                    && resolution == null
                    && StepIds.isStep(branch.branch().branch());
        }
    }

    /** The table names are qualified, because the application may change its schema between transactions. */
    protected TccStore(DataSource dataSource, TableSql sql, Gid.Owner owner, String table, String fence) {
        this.jdbc = new JdbcTemplate(dataSource);
        this.sql = sql;
        this.owner = owner;
        this.table = table;
        this.fence = fence;
        jdbc.setQueryTimeout(WAIT_SECONDS);
    }

    /** Inserts the record of a try. Returns false if the branch exists already, or the caller has aborted its request. */
    public abstract boolean insert(Enlistment enlistment, String name, State state, String arguments);

    /** Locks a record that may go to the final state, closes it and writes its fence row. Empty if there is no such record. */
    public abstract Optional<Call> close(BranchKey key, State finalState);

    /**
     * Confirms tried records and writes their fence rows, in one round trip and a transaction of its own. Returns the keys that it
     * has closed: none if the product needs more round trips.
     */
    public Set<BranchKey> confirmAll(List<BranchKey> keys) {
        return Set.of();
    }

    public final TableSql sql() {
        return sql;
    }

    /** Whether the driver knows, without a round trip, that no statement of the current transaction has failed. */
    protected abstract boolean isKnownIntact();

    /** Limits the lock waits that follow {@link #close}, and returns the action to run before the transaction ends. */
    public abstract Runnable limitLockWaits();

    /** The expression for a row's age in milliseconds. */
    protected abstract String ageExpression();

    /** Returns the name of the branch's method; empty if it has no record or only a tombstone. */
    public final Optional<String> methodName(BranchKey key) {
        return jdbc
                .query(
                        "select name from " + table + " where " + KEY + " and coordinator = ? and name <> ''",
                        (row, number) -> row.getString(1),
                        keyParameters(key, owner.clusterOf(key)))
                .stream()
                .findFirst();
    }

    /** Inserts a cancelled record unless the branch has one. */
    public final void insertTombstone(BranchKey key) {
        jdbc.update(
                "insert into " + table + " " + COLUMNS
                        + " select ?, ?, ?, ?, '', 'cancelled', null, 0 from (select 1) one_row where true"
                        + sql.durableClause()
                        + sql.ifAbsentClause("branch"),
                keyParameters(key, owner.clusterOf(key)));
    }

    /** Inserts the branch's fence row unless it has one. */
    public abstract void insertFenceRow(BranchKey key, State finalState);

    /** Inserts a fence row; {@code onConflict} ends the statement. */
    protected final void insertFenceRow(BranchKey key, State finalState, String onConflict) {
        jdbc.update(
                "insert into " + fence + " " + FENCE_COLUMNS + " values (?, ?, ?, ?, ?)" + onConflict,
                keyParameters(key, owner.clusterOf(key), finalState.fenceKind()));
    }

    /** Returns the state of the branch's record; with {@code lock}, once no other transaction holds it. */
    public final Optional<State> state(BranchKey key, boolean lock) {
        return jdbc
                .query(
                        "select state from " + table + " where " + KEY + " and coordinator = ?"
                                + (lock ? " for update" : ""),
                        (row, number) -> State.valueOf(row.getString(1).toUpperCase(Locale.ROOT)),
                        keyParameters(key, owner.clusterOf(key)))
                .stream()
                .findFirst();
    }

    /**
     * Fails unless the current transaction still holds its write of this state. The application may have caught an error after which
     * the database has rolled that write back, or will do so silently at the commit.
     */
    public final void requireState(BranchKey key, State expected) {
        if (!isKnownIntact() && state(key, false).orElse(null) != expected) {
            throw new IllegalStateException(
                    "the database rolled the local transaction back after an error that the method caught");
        }
    }

    /** Stores the end of a try; null {@code arguments} keep the stored ones. */
    public final void setTried(BranchKey key, @Nullable String arguments, @Nullable String result) {
        jdbc.update(
                "update " + table + " set state = 'tried', arguments = coalesce(?, arguments), result = ? where " + KEY
                        + sql.durableClause(),
                arguments,
                result,
                key.transaction().value(),
                key.branch().value(),
                participant());
    }

    public final void recordFailure(BranchKey key, String error) {
        jdbc.update(
                "update " + table + " set failures = failures + 1, last_error = ? where " + KEY + " and " + IS_OPEN,
                error.substring(0, Math.min(error.length(), MAX_ERROR)),
                key.transaction().value(),
                key.branch().value(),
                participant());
    }

    /**
     * Lists the open branches. Failing ones and then waiting steps come last, so that they cannot crowd out the others. If the
     * waiting steps exceed the limit, each listing continues where the previous one ended.
     */
    public final List<OpenRecord> listOpen(boolean withWaitingSteps) {
        List<OpenRecord> found = queryOpen(withWaitingSteps);
        if (found.size() == MAX_LISTED && found.get(MAX_LISTED - 1).isWaitingStep()) {
            nextSaga = found.get(MAX_LISTED - 1).branch().branch().transaction().value();
        }
        return found;
    }

    private List<OpenRecord> queryOpen(boolean withWaitingSteps) {
        return jdbc.query(
                "select transaction_id, branch, coordinator, timeout_ms, failures, resolution, " + ageExpression()
                        + " as age from " + table
                        + " where " + OPEN + " and participant = ?"
                        + (withWaitingSteps ? "" : " and not " + IS_WAITING_STEP) + " order by " + IS_WAITING_STEP
                        + ", failures, (" + IS_WAITING_STEP + " and transaction_id < ?), transaction_id limit "
                        + MAX_LISTED,
                (row, number) -> new OpenRecord(
                        new PreparedBranch(
                                owner.key(
                                        row.getString("coordinator"),
                                        TransactionId.parse(row.getString("transaction_id")),
                                        new BranchId(row.getString("branch"))),
                                Duration.ofMillis(Math.max(0, row.getLong("age"))),
                                Duration.ofMillis(row.getLong("timeout_ms"))),
                        row.getInt("failures") > 0,
                        row.getString("resolution")),
                participant(),
                nextSaga);
    }

    /** The query that locks a record from which the final state can be reached; a try without a result is never confirmed. */
    protected final String lockOpenSql(State finalState) {
        return "select name, arguments, result, (failures > 0 or " + ageExpression() + " > " + OVERDUE_MILLIS
                + ") as overdue from " + table + " where " + KEY + " and coordinator = ? and "
                + (finalState == State.CONFIRMED ? IS_TRIED : IS_OPEN) + " for update";
    }

    /** The update that closes a record. It drops the values, which may be personal data. */
    protected final String closeRowSql(State finalState) {
        return "update " + table + " set state = '" + finalState.text()
                + "', arguments = null, result = null, last_error = null where " + KEY + sql.durableClause();
    }

    /** The query for the fence's tombstone of a request; its parameters are a key's. */
    protected final String findTombstoneSql() {
        return "select 1 from " + fence + " where " + KEY + " and kind = 'tombstone'";
    }

    public static Call mapCall(ResultSet row, int number) throws SQLException {
        return new Call(
                row.getString("name"), row.getString("arguments"), row.getString("result"), row.getBoolean("overdue"));
    }

    protected final String participant() {
        return owner.participant().value();
    }

    /** Returns the parameters of {@link #KEY}, followed by further ones. */
    public final Object[] keyParameters(BranchKey key, Object... extra) {
        return Stream.concat(
                        Stream.of(key.transaction().value(), key.branch().value(), participant()), Stream.of(extra))
                .toArray();
    }
}
