package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The SQLSTATE codes that all products share. */
public final class SqlStates {

    public static final String READ_ONLY_TRANSACTION = "25006";

    private SqlStates() {}

    /** Returns the first SQLSTATE in an exception's cause chain; the empty string if there is none. */
    public static String of(@Nullable Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql && sql.getSQLState() != null) {
                return sql.getSQLState();
            }
        }
        return "";
    }
}
