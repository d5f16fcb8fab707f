package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.SQLException;

/** Thrown if the server has reached its limit of prepared transactions. Nothing was prepared. */
public final class NoSlotException extends SQLException {

    private static final long serialVersionUID = 1L;

    public NoSlotException(SQLException cause) {
        super(cause.getMessage(), cause.getSQLState(), cause);
    }
}
