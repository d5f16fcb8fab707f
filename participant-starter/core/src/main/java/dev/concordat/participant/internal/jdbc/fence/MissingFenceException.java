package dev.concordat.participant.internal.jdbc.fence;

import java.sql.SQLException;

/** Thrown if the fence table is missing and the application's role cannot create it. */
public final class MissingFenceException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String role;
    private final String schema;

    MissingFenceException(String role, String schema, SQLException cause) {
        super(
                "the table " + FenceTable.NAME + " is missing, and the role " + role + " cannot create it: "
                        + cause.getMessage(),
                cause);
        this.role = role;
        this.schema = schema;
    }

    /** Returns the SQL that a privileged user must run once in this database. */
    public String remedySql() {
        String quoted = quote(role);
        String path = schema.isEmpty() ? "" : "set search_path = " + quote(schema) + ";\n";
        return path + FenceSchema.sql().strip() + "\ngrant select, insert, delete on " + FenceTable.NAME + " to "
                + quoted + ";\n";
    }

    private static String quote(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
