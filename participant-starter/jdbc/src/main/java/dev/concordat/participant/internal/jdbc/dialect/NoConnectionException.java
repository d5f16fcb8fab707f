package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;

/** Thrown if phase two gets no connection, whatever the reason. Nothing was sent. */
public final class NoConnectionException extends SQLTransientConnectionException {

    private static final long serialVersionUID = 1L;

    public NoConnectionException(String message) {
        super(message);
    }

    public NoConnectionException(SQLException cause) {
        super(cause.getMessage(), cause.getSQLState(), cause.getErrorCode(), cause);
    }
}
