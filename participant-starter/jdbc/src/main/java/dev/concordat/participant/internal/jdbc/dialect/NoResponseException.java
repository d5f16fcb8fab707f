package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;

/** Thrown if the starter has stopped waiting for the database. The statement may have been executed. */
public final class NoResponseException extends SQLTransientConnectionException {

    static final String SUMMARY = "the database did not respond";

    private static final long serialVersionUID = 1L;

    public NoResponseException(String reason, SQLException cause) {
        super("The database did not respond: " + reason, "08006", cause);
    }
}
