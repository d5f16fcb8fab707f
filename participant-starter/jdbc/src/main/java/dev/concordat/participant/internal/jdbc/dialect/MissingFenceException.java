package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.SQLException;

/** Thrown if the fence table is missing and the application's role cannot create it. */
public final class MissingFenceException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String remedySql;

    public MissingFenceException(String role, String remedySql, SQLException cause) {
        super(
                "the table " + FenceTable.NAME + " is missing, and the role " + role + " cannot create it: "
                        + cause.getMessage(),
                cause);
        this.remedySql = remedySql;
    }

    /** Returns the SQL that a privileged user must run once in this database. */
    public String remedySql() {
        return remedySql;
    }
}
