package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;

/** Explains what PostgreSQL cannot prepare, each with a remedy. */
final class PostgresRefusals {

    static final String NO_FENCE = FenceTable.explainAbsence("db/participant");

    private PostgresRefusals() {}

    static BranchRefusedException noFence(BranchKey key, Exception cause) {
        return Guards.refuse(key.transaction(), "branch " + key.branch() + " cannot be prepared: " + NO_FENCE, cause);
    }

    static BranchRefusedException autoCommitNotify(TransactionId transaction) {
        return Guards.refuse(
                transaction,
                "the statement mentions NOTIFY, or a function or view that notifies. Outside a local"
                        + " transaction, the notification would be delivered immediately, even if the global"
                        + " transaction aborts. Put @Transactional on the method, so that the server can detect a"
                        + " real notification, and notify after the outcome, from a @TransactionalEventListener");
    }

    static BranchRefusedException notReplicated(BranchKey key) {
        return Guards.refuse(
                key.transaction(),
                "the wait of branch " + key.branch() + " for the synchronous standby was canceled, so a failover could"
                        + " lose it. Check pg_stat_replication on the primary, and try again when the standby is back");
    }

    /** Translates a PREPARE failure into the user's terms if it is recognized, and otherwise returns it unchanged. */
    static Exception translate(BranchKey key, SQLException e) {
        String message = String.valueOf(e.getMessage());
        if (e instanceof PrepareRole.UnfinishableException) {
            return Guards.refuse(key.transaction(), "branch " + key.branch() + " cannot be prepared: " + message, e);
        }
        boolean aboutFence = message.contains(FenceTable.NAME);
        String reason = switch (String.valueOf(e.getSQLState())) {
            case PostgresStates.FEATURE_NOT_SUPPORTED -> unsupportedFeatureReason(message);
            case PostgresStates.NOT_IN_PREREQUISITE_STATE ->
                message.contains("max_prepared_transactions")
                        ? "it has written outside a @TccBranch method, but max_prepared_transactions is 0, so the write could not be undone and is"
                                + " rolled back. Move it into a @TccBranch method, or raise max_prepared_transactions and restart PostgreSQL"
                        : null;
            case PostgresStates.OBJECT_IN_USE -> advisoryLockReason(message);
            case PostgresStates.DUPLICATE_OBJECT ->
                "another execution of this call has prepared the same branch on this database server";
            case PostgresStates.UNIQUE_VIOLATION -> aboutFence ? "" : null;
            case PostgresStates.INSUFFICIENT_PRIVILEGE ->
                aboutFence
                        ? "the role of this service may not write to the fence table: GRANT SELECT, INSERT ON "
                                + FenceTable.NAME + " to it"
                        : "this connection cannot switch to the role that finishes branches, so its"
                                + " prepared transaction could not be finished. Connect both as the same role,"
                                + " or GRANT the role of phase two to the role of this connection";
            case PostgresStates.UNDEFINED_TABLE -> aboutFence ? NO_FENCE : null;
            case SqlStates.READ_ONLY_TRANSACTION ->
                "the local transaction is read-only but has written"
                        + " (which temporary tables allow); remove readOnly";
            default -> null;
        };
        if (reason == null) {
            return e;
        }
        return reason.isEmpty()
                ? Refusals.branchAlreadyEnded(key, e)
                : Guards.refuse(key.transaction(), "branch " + key.branch() + " cannot be prepared: " + reason, e);
    }

    private static String unsupportedFeatureReason(String message) {
        if (message.contains("NOTIFY")) {
            return "it has used NOTIFY, LISTEN or UNLISTEN, which PostgreSQL cannot keep for a later decision; notify"
                    + " after the outcome, from a @TransactionalEventListener";
        }
        if (message.contains("temporary")) {
            return "it has used a temporary table, sequence or type, which ends with the session; use an ordinary or"
                    + " unlogged table, or a WITH query";
        }
        if (message.contains("WITH HOLD")) {
            return "it has opened a cursor WITH HOLD, which outlives the transaction; open it without HOLD (a result set"
                    + " with HOLD_CURSORS_OVER_COMMIT is one)";
        }
        if (message.contains("snapshot")) {
            return "it has exported a snapshot, which ends with the session; export it in a transaction of its own";
        }
        if (message.contains("postgres_fdw")) {
            return "it has read or written a postgres_fdw foreign table, and PostgreSQL cannot prepare the remote"
                    + " transaction; use the table in a separate read-only transaction, or add the remote database as a"
                    + " DataSource bean";
        }
        return advisoryLockReason(message);
    }

    private static String advisoryLockReason(String message) {
        if (message.contains("session-level and transaction-level locks")) {
            return "it holds one advisory lock both for the session and for the"
                    + " transaction; acquire it with pg_advisory_xact_lock only";
        }
        return "PostgreSQL cannot prepare it: " + message;
    }
}
