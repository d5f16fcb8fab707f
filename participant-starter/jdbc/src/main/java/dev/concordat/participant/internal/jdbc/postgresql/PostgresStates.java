package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import java.sql.SQLException;

/** The SQLSTATE codes by which PostgreSQL's errors are classified. */
final class PostgresStates {

    static final String UNDEFINED_OBJECT = "42704";
    static final String NOT_IN_PREREQUISITE_STATE = "55000";
    static final String UNIQUE_VIOLATION = "23505";
    static final String OUT_OF_MEMORY = "53200";
    static final String FEATURE_NOT_SUPPORTED = "0A000";
    static final String OBJECT_IN_USE = "55006";
    static final String DUPLICATE_OBJECT = "42710";
    static final String INSUFFICIENT_PRIVILEGE = "42501";
    static final String UNDEFINED_TABLE = "42P01";
    static final String QUERY_CANCELED = "57014";
    static final String IN_FAILED_TRANSACTION = "25P02";
    static final String LOCK_NOT_AVAILABLE = "55P03";

    private PostgresStates() {}

    /**
     * Whether the statement may have been executed despite the error: the connection broke, or the server went down,
     * and the prepared transaction may survive its restart.
     */
    static boolean isOutcomeUnknown(SQLException e) {
        String state = SqlStates.of(e);
        return state.isEmpty()
                || state.startsWith("08")
                || state.startsWith("57P")
                || state.startsWith("XX")
                || state.startsWith("58")
                || state.startsWith("57014");
    }
}
