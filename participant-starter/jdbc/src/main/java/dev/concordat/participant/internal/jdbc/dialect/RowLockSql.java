package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.SQLException;

/** The SQL that locks rows of the application's tables before an update, and finds out who has changed them. */
public interface RowLockSql {

    /** Returns the clause that locks a query's rows as an update would, with a leading space. */
    String lockClause();

    /** Whether that clause can lock the nullable side of a join. Otherwise the product has lateral joins. */
    boolean locksOuterJoins();

    /** Whether the lock failed because the row has changed since the transaction's snapshot. */
    boolean isChangedSinceSnapshot(SQLException failure);

    Writer writer();

    /** How a transaction tells its own change of a row from another transaction's. */
    sealed interface Writer {

        /** The row names its writer. {@code isOwn} is the condition that this transaction wrote the row with the alias {@code t0}. */
        record InRow(String isOwn) implements Writer {}

        /**
         * A plain read has this transaction's writes, and no later commit. {@code hasTriggers} selects whether an insert can change
         * other rows.
         */
        record BySnapshot(String hasTriggers) implements Writer {}
    }
}
