package dev.concordat.participant.internal.jdbc.dialect;

import org.jspecify.annotations.Nullable;

/** The few properties of an SQL text that the server would reveal only when it is too late. */
public interface SqlTraits {

    /** Returns the command in the text that begins or ends a transaction; null if there is none. */
    @Nullable
    String transactionCommand();

    /** Whether it may set, release or roll back to a savepoint. */
    boolean usesSavepoint();

    /** Whether it may roll back to a savepoint. */
    boolean rollsBackToSavepoint();

    /** Whether it may set session state that outlives the transaction. */
    boolean setsSessionState();

    /** Returns the variables that its own text changes. */
    VariableChange variableChange();

    /** Whether it only returns the counts or warnings of the previous statement, so that no other may precede it. */
    default boolean onlyReportsLastResult() {
        return false;
    }

    /** Whether it may change the schema in which later statements look up unqualified names. */
    boolean changesSchema();

    /** Whether it most likely writes nothing and locks no row; a function that it calls still may. */
    boolean likelyReadOnly();

    /** Whether it fixes the snapshot of a transaction at {@code REPEATABLE READ} that has none yet. */
    boolean takesSnapshot();

    /** Whether its own text takes a lock that belongs to the session. */
    boolean takesSessionLock();

    /** Whether its own text releases such a lock. */
    boolean releasesSessionLock();

    /** Whether it only adds rows, which neither overwrites a change nor outdates a loaded entity. */
    boolean onlyInserts();

    /** Whether the rows of its result, if it has one, are rows that it has changed, as with {@code RETURNING}. */
    boolean returnsChangedRows();
}
