package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The SQLSTATE codes that all products share. */
public final class SqlStates {

    public static final String READ_ONLY_TRANSACTION = "25006";

    /** Connection, authorization, rollback, resources, object state, operator, system and interruption. */
    private static final Set<String> TEMPORARY_CLASSES = Set.of("08", "28", "40", "53", "55", "57", "58", "70");

    /** MySQL's errors without a class: a full disk or table, a lock timeout, a read-only server. */
    private static final Set<Integer> TEMPORARY_ERRORS = Set.of(1021, 1114, 1205, 1290, 1836);

    private static final String LOCK_NOT_AVAILABLE = "55P03";

    /** MySQL's errors for a lock timeout, in general and in XA COMMIT or XA ROLLBACK. */
    private static final Set<Integer> LOCK_TIMEOUTS = Set.of(1205, 3197);

    /** MariaDB's error. */
    private static final int CONNECTION_KILLED = 1927;

    private SqlStates() {}

    /** Describes for an exception why a branch could not vote or commit. A conflict with another transaction is marked as transient. */
    public static String describe(@Nullable Throwable failure) {
        return transienceMarker(failure) + failure;
    }

    static String transienceMarker(@Nullable Throwable failure) {
        return SqlConflicts.find(failure).isPresent() ? AbortCause.SERIALIZATION_FAILURE : "";
    }

    /** Whether a failure comes from the server's present state, rather than from a rejection of the statement itself. */
    public static boolean isTemporary(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof NoConnectionException
                    || cause instanceof IOException
                    || cause instanceof SQLTimeoutException
                    || (cause instanceof SQLException sql && TEMPORARY_ERRORS.contains(sql.getErrorCode()))) {
                return true;
            }
        }
        String state = of(thrown);
        return state.equals(READ_ONLY_TRANSACTION) || TEMPORARY_CLASSES.stream().anyMatch(state::startsWith);
    }

    /** Whether the connection could not be opened, has broken, or was closed by the server. */
    public static boolean isConnectionFailure(SQLException e) {
        return (e instanceof SQLTransientConnectionException && !isServerError(e))
                || e instanceof SQLNonTransientConnectionException
                || of(e).startsWith("08")
                || of(e).startsWith("57P")
                || e.getErrorCode() == CONNECTION_KILLED;
    }

    /** Whether a connection has failed without a response of the server, such as that it has too many connections. */
    public static boolean isSilence(SQLException e) {
        return isConnectionFailure(e)
                && e.getErrorCode() <= 0
                && (of(e).isEmpty() || of(e).startsWith("08") || of(e).startsWith("57P"));
    }

    /** Whether the server has ended a wait for a lock. */
    public static boolean isLockTimeout(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql
                    && (LOCK_NOT_AVAILABLE.equals(sql.getSQLState()) || LOCK_TIMEOUTS.contains(sql.getErrorCode()))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a connection of phase two broke or timed out while it was in use. */
    public static boolean hasLostConnection(RuntimeException e) {
        return e.getCause() instanceof SQLException sql
                && !(sql instanceof NoConnectionException)
                && isConnectionFailure(sql);
    }

    /**
     * MariaDB's driver uses the type of a transient connection failure for every SQLSTATE class that it does not know, such as that
     * of {@code SIGNAL}. A pool's timeout has an error code only together with its cause.
     */
    private static boolean isServerError(SQLException e) {
        return e.getErrorCode() > 0 && e.getCause() == null;
    }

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
