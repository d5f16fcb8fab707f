package dev.concordat.participant.internal.jdbc.lostupdate;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import org.jspecify.annotations.Nullable;

/** The refusal of a statement that would lose another transaction's change. Nothing of the statement has been applied. */
public final class LostUpdateException extends SQLTransactionRollbackException {

    private static final long serialVersionUID = 1L;

    /** {@code cause} is the error with which the database itself has reported the conflict. */
    LostUpdateException(String table, @Nullable SQLException cause) {
        super(
                "Another transaction has changed a row of " + table
                        + " since this one read it, so this statement would lose that"
                        + " update. Retry the whole transaction, compute the value in SQL, or read the row with SELECT ... FOR UPDATE."
                        + " To overwrite the change, annotate the method or the JPA entity with @LastWriterWins"
                        + (cause == null ? "" : ". The database reported: " + cause.getMessage()),
                "40001",
                cause == null ? 0 : cause.getErrorCode(),
                cause);
    }
}
