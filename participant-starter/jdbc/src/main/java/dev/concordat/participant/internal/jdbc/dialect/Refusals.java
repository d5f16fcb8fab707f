package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates the exceptions for work that cannot be part of a global transaction, each with the reason and a remedy. */
public final class Refusals {

    private Refusals() {}

    public static BranchRefusedException autoCommitWrite(TransactionId transaction, @Nullable SQLException cause) {
        return Guards.refuse(
                transaction,
                "a write outside a local transaction would be committed immediately and stay after an abort:"
                        + " put @Transactional on the method, " + joiningAdvice()
                        + "or give up atomicity for the write by calling it from " + OptOut.METHOD
                        + ". The server ran the statement read-only"
                        + (cause == null ? "" : ": " + cause.getMessage()),
                cause);
    }

    /** Names what the current transaction lacks for its statements to join without a local transaction. */
    private static String joiningAdvice() {
        boolean preparesEarly = BranchScope.current()
                .filter(scope -> scope.rules().singleTransaction() && !scope.isConversation())
                .isPresent();
        return preparesEarly ? "or begin the transaction without prepare = ON_RETURN, " : "";
    }

    public static BranchRefusedException autoCommitSessionChange(TransactionId transaction) {
        return Guards.refuse(
                transaction,
                "a statement outside a local transaction would change the session in a way that the starter cannot repeat on the"
                        + " connection of a conversation, or roll back to a savepoint. While a connection is borrowed or closed,"
                        + " set only a schema, a role or variables, to literals or parameters. Run other such statements inside"
                        + " a @Transactional method");
    }

    public static BranchRefusedException requiresNewWrite(TransactionId transaction, SQLException cause) {
        return Guards.refuse(
                transaction,
                "a local REQUIRES_NEW transaction tried to write or lock, and this service has not chosen what that means. Set"
                        + " concordat.participant.requires-new=independent if such writes must commit immediately and survive"
                        + " an abort, as audit rows do, or concordat.participant.requires-new=join if they are part of the"
                        + " global transaction, as under Seata",
                cause);
    }

    public static BranchRefusedException transactionCommand(TransactionId transaction, String command) {
        return Guards.refuse(
                transaction,
                command + " was sent as SQL, which would begin or end a local transaction"
                        + " outside the control of the global one: use @Transactional, a"
                        + " TransactionTemplate, or the methods of the JDBC connection");
    }

    public static BranchRefusedException endedExternally(BranchKey key) {
        return Guards.refuse(
                key.transaction(),
                "the local transaction of branch " + key.branch()
                        + " was ended by SQL (COMMIT, ROLLBACK or PREPARE TRANSACTION) or on the driver's own"
                        + " connection, and what it wrote may be committed: the global transaction cannot"
                        + " commit. End it through @Transactional or the methods of the JDBC connection");
    }

    public static BranchRefusedException sessionSwitched(TransactionId transaction) {
        return Guards.refuse(
                transaction,
                "the JDBC driver reconnected or switched to another physical connection while a local transaction or a statement was"
                        + " in use, so the work cannot be prepared as one branch. After a lost connection, try again in a new global"
                        + " transaction. Otherwise let the driver switch only between local transactions, and create statements after"
                        + " calling setReadOnly");
    }

    public static BranchRefusedException rowUpdateOutsideLocalTransaction(TransactionId transaction) {
        return Guards.refuse(
                transaction,
                "an updatable ResultSet can change rows only in the local transaction of its query, because the"
                        + " connection of a conversation is shared between calls. Put @Transactional on the method");
    }

    public static BranchRefusedException onReplica(BranchKey key) {
        return Guards.refuse(
                key.transaction(),
                "branch " + key.branch()
                        + " began on a standby or with an account that may only read, so that nothing can be prepared. Use the primary's"
                        + " DataSource; if the standby has just been promoted, try again");
    }

    public static BranchRefusedException foreignStatement(BranchKey key) {
        return Guards.refuse(
                key.transaction(),
                "a statement from outside this transaction used the connection on which branch " + key.branch()
                        + " is open, and would become part of that branch. Give it its own"
                        + " connection with @Transactional(propagation = REQUIRES_NEW),"
                        + " which commits independently of the global transaction");
    }

    public static BranchRefusedException unwrapInConversation(TransactionId transaction) {
        return Guards.refuse(
                transaction,
                "work on the driver's own connection (COPY, large objects, an unwrapped"
                        + " connection) cannot be part of a conversation, whose connection is shared"
                        + " between calls. Use prepare = ON_RETURN for this transaction, or use plain SQL");
    }

    public static BranchRefusedException schemaChangeInConversation(TransactionId transaction) {
        return Guards.refuse(
                transaction,
                "the schema of a session cannot be changed within a conversation, whose"
                        + " connection is shared between calls. Use SET LOCAL search_path, or set the"
                        + " schema before the first statement of the local transaction");
    }

    public static BranchRefusedException schemaChangedByOtherWork(
            TransactionId transaction, String expected, String actual) {
        return Guards.refuse(
                transaction,
                "this statement was sent to the schema " + expected + ", but other work has moved the connection of the"
                        + " conversation to " + actual
                        + ". Call setSchema or setCatalog before the first statement of a"
                        + " local transaction, choose the schema in each local transaction, or use prepare = ON_RETURN");
    }

    public static BranchRefusedException staleEntities(TransactionId transaction) {
        return Guards.refuse(
                transaction,
                "JPA is storing a changed entity, but its persistence context held entities while a called service called"
                        + " back and wrote to this database, so that write could be lost. Call flush() and clear() on the"
                        + " EntityManager before that call, and load the entities again after it");
    }

    public static BranchRefusedException variablesStillInUse(TransactionId transaction, Set<String> names) {
        return Guards.refuse(
                transaction,
                "this work needs other values of " + names + " than earlier work on the connection of the conversation,"
                        + " whose open cursor or deferred trigger would see them. List the settings that identify a tenant in"
                        + " concordat.participant.session-settings, so that each tenant gets a branch of its own");
    }

    public static BranchRefusedException sessionChangedBySql(TransactionId transaction) {
        return Guards.refuse(
                transaction,
                "this work has session settings that were SET by SQL, which the connection that the conversation holds does"
                        + " not have. Use SET LOCAL in each local transaction, or use prepare = ON_RETURN");
    }

    public static BranchRefusedException staleQuery(TransactionId transaction) {
        return Guards.refuse(
                transaction,
                "a query without a local transaction would miss the writes of its conversation. Add"
                        + " @Transactional(readOnly = true), or read only committed rows in " + OptOut.METHOD);
    }

    public static BranchRefusedException writeAfterRollback(TransactionId transaction) {
        return Guards.refuse(
                transaction,
                "a TransactionSynchronization writes after a rollback while its global transaction has other work in"
                        + " this service, so an abort or a failed call would undo the write. Write in a"
                        + " @TransactionalEventListener(phase = AFTER_ROLLBACK), or with REQUIRES_NEW");
    }

    public static BranchRefusedException branchAlreadyEnded(BranchKey key, @Nullable SQLException cause) {
        return Guards.refuse(
                key.transaction(), "branch " + key.branch() + " has already ended; this work came too late", cause);
    }
}
