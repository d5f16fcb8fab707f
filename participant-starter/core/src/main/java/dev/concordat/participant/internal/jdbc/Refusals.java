package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.fence.FenceTable;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Creates the exceptions for work that cannot be part of a global transaction, each with the reason and a remedy. */
final class Refusals {

    private Refusals() {}

    static BranchRefusedException writesOutside(TransactionId transaction, @Nullable SQLException cause) {
        return new BranchRefusedException(
                transaction,
                "a write outside a local transaction would be committed immediately and stay after an abort:"
                        + " put @Transactional on the method, or give up atomicity for such writes with"
                        + " concordat.participant.allow-auto-commit-writes=true. The server ran the statement read-only"
                        + (cause == null ? "" : ": " + cause.getMessage()),
                cause);
    }

    static BranchRefusedException notifiesOutside(TransactionId transaction) {
        return new BranchRefusedException(
                transaction,
                "the statement mentions NOTIFY, or a function or view that notifies. Outside a local"
                        + " transaction, the notification would be delivered immediately, even if the global"
                        + " transaction aborts. Put @Transactional on the method, so that the server can detect a"
                        + " real notification, and notify after the outcome, from a @TransactionalEventListener",
                null);
    }

    static BranchRefusedException transactionCommand(TransactionId transaction, String command) {
        return new BranchRefusedException(
                transaction,
                command + " was sent as SQL, which would begin or end a local transaction"
                        + " outside the control of the global one: use @Transactional, a"
                        + " TransactionTemplate, or the methods of the JDBC connection",
                null);
    }

    static BranchRefusedException endedElsewhere(BranchKey key) {
        return new BranchRefusedException(
                key.transaction(),
                "the local transaction of branch " + key.branch()
                        + " was ended by SQL (COMMIT, ROLLBACK or PREPARE TRANSACTION) or on the driver's own"
                        + " connection, and what it wrote may be committed: the global transaction cannot"
                        + " commit. End it through @Transactional or the methods of the JDBC connection",
                null);
    }

    static BranchRefusedException sessionSwitched(TransactionId transaction) {
        return new BranchRefusedException(
                transaction,
                "the JDBC driver switched to another physical connection while a local transaction or a statement was"
                        + " in use, so the work cannot be prepared as one branch. Let the driver switch only between"
                        + " local transactions, and create statements after calling setReadOnly",
                null);
    }

    static BranchRefusedException notReplicated(BranchKey key) {
        return new BranchRefusedException(
                key.transaction(),
                "the wait of branch " + key.branch() + " for the synchronous standby was canceled, so a failover could"
                        + " lose it. Check pg_stat_replication on the primary, and try again when the standby is back",
                null);
    }

    static BranchRefusedException onReplica(BranchKey key) {
        return new BranchRefusedException(
                key.transaction(),
                "branch " + key.branch() + " began on a standby, where nothing can be prepared. Use the primary's"
                        + " DataSource; if the standby has just been promoted, try again",
                null);
    }

    static BranchRefusedException notOfThisBranch(BranchKey key) {
        return new BranchRefusedException(
                key.transaction(),
                "a statement from outside this transaction used the connection on which branch " + key.branch()
                        + " is open, and would become part of that branch. Give it its own"
                        + " connection with @Transactional(propagation = REQUIRES_NEW),"
                        + " which commits independently of the global transaction",
                null);
    }

    static BranchRefusedException unseenInConversation(TransactionId transaction) {
        return new BranchRefusedException(
                transaction,
                "work on the driver's own connection (COPY, large objects, an unwrapped"
                        + " connection) cannot be part of a conversation, whose connection is shared"
                        + " between calls. Use prepare = ON_RETURN for this transaction, or use plain SQL",
                null);
    }

    static BranchRefusedException sessionInConversation(TransactionId transaction) {
        return new BranchRefusedException(
                transaction,
                "the schema of a session cannot be changed within a conversation, whose"
                        + " connection is shared between calls. Use SET LOCAL search_path, or set the"
                        + " same schema for all calls before the local transaction begins",
                null);
    }

    static BranchRefusedException tooLate(BranchKey key, @Nullable SQLException cause) {
        return new BranchRefusedException(
                key.transaction(), "branch " + key.branch() + " has already ended; this work came too late", cause);
    }

    /** Translates a PREPARE failure into the user's terms if it is recognized, and otherwise returns it unchanged. */
    static Exception explained(BranchKey key, SQLException e) {
        String message = String.valueOf(e.getMessage());
        if (e instanceof PrepareRole.UnfinishableException) {
            return new BranchRefusedException(
                    key.transaction(), "branch " + key.branch() + " cannot be prepared: " + message, e);
        }
        boolean aboutFence = message.contains(FenceTable.NAME);
        String reason =
                switch (String.valueOf(e.getSQLState())) {
                    case SqlStates.FEATURE_NOT_SUPPORTED -> unpreparable(message);
                    case SqlStates.OBJECT_IN_USE -> heldTwice(message);
                    case SqlStates.DUPLICATE_OBJECT ->
                        "another execution of this call has prepared the same branch on this database server";
                    case SqlStates.UNIQUE_VIOLATION -> aboutFence ? "" : null;
                    case SqlStates.INSUFFICIENT_PRIVILEGE ->
                        aboutFence
                                ? "the role of this service may not write to the fence table: GRANT SELECT, INSERT ON "
                                        + FenceTable.NAME + " to it"
                                : "this connection cannot switch to the role that finishes branches, so its"
                                        + " prepared transaction could not be finished. Connect both as the same role,"
                                        + " or GRANT the role of phase two to the role of this connection";
                    case SqlStates.UNDEFINED_TABLE ->
                        aboutFence
                                ? "the table " + FenceTable.NAME
                                        + " does not exist. Run the script in db/participant of the starter's"
                                        + " jar, or set concordat.participant.initialize-schema=always"
                                : null;
                    case SqlStates.READ_ONLY_TRANSACTION ->
                        "the local transaction is read-only but has written"
                                + " (which temporary tables allow); remove readOnly";
                    default -> null;
                };
        if (reason == null) {
            return e;
        }
        return reason.isEmpty()
                ? tooLate(key, e)
                : new BranchRefusedException(
                        key.transaction(), "branch " + key.branch() + " cannot be prepared: " + reason, e);
    }

    private static String unpreparable(String message) {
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
        return heldTwice(message);
    }

    private static String heldTwice(String message) {
        if (message.contains("session-level and transaction-level locks")) {
            return "it holds one advisory lock both for the session and for the"
                    + " transaction; acquire it with pg_advisory_xact_lock only";
        }
        return "PostgreSQL cannot prepare it: " + message;
    }
}
