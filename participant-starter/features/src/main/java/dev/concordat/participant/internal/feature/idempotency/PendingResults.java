package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.TableSql;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The results of calls in sagas, which cannot stay prepared. Such a result commits with a prefix that hides it from repeated calls and
 * from the purge. Its step has a row of its own, with the id of the key's row in {@code arguments_hash}. Without a result, that row is a
 * tombstone. Thread-safe.
 */
final class PendingResults {

    static final String PREFIX = "pending:";
    static final String IS_PENDING = "result like '" + PREFIX + "%'";

    private static final Duration MIN_TOMBSTONE_AGE = Duration.ofHours(1);
    private static final String OWN_ROW = " where id = ? and transaction_id = ?";

    private final TableSql dialect;
    private final String table;
    private final String participant;

    PendingResults(TableSql dialect, String table, String participant) {
        this.dialect = dialect;
        this.table = table;
        this.participant = participant;
    }

    static @Nullable String hideIfPending(@Nullable String result) {
        return result == null || result.startsWith(PREFIX) ? null : result;
    }

    /** Links a step to the row of its key. Returns false if the step is already cancelled. */
    boolean addStep(JdbcTemplate jdbc, BranchKey step, String keyId, TransactionId claimant) {
        insertIfAbsent(jdbc, step, keyId, claimant);
        return jdbc.update(
                        "update " + table + " set result = ? where id = ? and arguments_hash = ?"
                                + dialect.durableClause(),
                        PREFIX,
                        id(step),
                        keyId)
                == 1;
    }

    /** Removes the prefix, and returns whether it was still there. */
    boolean publish(JdbcTemplate jdbc, String keyId, String claimant) {
        return jdbc.update(
                        "update " + table + " set result = substr(result, " + (PREFIX.length() + 1) + ")" + OWN_ROW
                                + " and " + IS_PENDING,
                        keyId,
                        claimant)
                == 1;
    }

    /** Publishes the step's result or frees its key. Returns whether the key's row has changed. */
    boolean finishStep(JdbcTemplate jdbc, BranchKey step, boolean committed) {
        // Waits for a concurrent addStep, and rejects a later one.
        insertIfAbsent(jdbc, step, "", step.transaction());
        jdbc.update("update " + table + " set result = null where id = ?" + dialect.durableClause(), id(step));
        Map<String, ?> row =
                jdbc.queryForMap("select arguments_hash, transaction_id from " + table + " where id = ?", id(step));
        String keyId = String.valueOf(row.get("arguments_hash"));
        String claimant = String.valueOf(row.get("transaction_id"));
        return committed
                ? publish(jdbc, keyId, claimant)
                : jdbc.update("delete from " + table + OWN_ROW, keyId, claimant) == 1;
    }

    private void insertIfAbsent(JdbcTemplate jdbc, BranchKey step, String keyId, TransactionId claimant) {
        jdbc.update(
                "insert into " + table
                        + " (id, participant, operation, idempotency_key, arguments_hash, transaction_id, timeout_ms)"
                        + " values (?, ?, 'saga step', ?, ?, ?, ?)" + dialect.ifAbsentClause("id"),
                id(step),
                participant,
                name(step),
                keyId,
                claimant.value(),
                MIN_TOMBSTONE_AGE.toMillis());
    }

    private String id(BranchKey step) {
        return Fingerprint.hash(Stream.of(participant, name(step)));
    }

    private static String name(BranchKey step) {
        return step.transaction() + "/" + step.branch();
    }
}
