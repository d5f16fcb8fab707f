package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.BranchRefusedException;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes a database failure for the record of an abort. It omits the server's message, which may quote a row. */
public final class FailureSummary {

    private static final int MYSQL_LOCK_TIMEOUT = 1205;
    private static final String POSTGRES_IN_FAILED_TRANSACTION = "25P02";

    /** PostgreSQL names the constraint in its first line, and the values in the next. */
    private static final Pattern CONSTRAINT = Pattern.compile(".*? constraint \"(\\w+)\"");

    private FailureSummary() {}

    /** Whether the failure only follows from an earlier one in its transaction, which explains an abort better. */
    public static boolean followsEarlierFailure(Throwable failure) {
        return SqlStates.of(failure).equals(POSTGRES_IN_FAILED_TRANSACTION);
    }

    /** Describes why a branch could not vote or commit. A conflict with another transaction is marked as transient. */
    public static String ofVote(@Nullable Throwable failure) {
        // The starter's refusals of a vote are fixed texts with a remedy.
        String text = failure instanceof BranchRefusedException refused
                ? String.valueOf(refused.getMessage()).replace("Global transaction " + refused.transaction() + ": ", "")
                : of(failure);
        return SqlStates.transienceMarker(failure) + text;
    }

    /** Returns a phrase such as "a lock timeout (java.sql.SQLException, SQLSTATE 55P03)". */
    public static String of(@Nullable Throwable failure) {
        if (failure == null) {
            return "an unknown error";
        }
        String type = failure.getClass().getName();
        return failure instanceof SQLException sql && sql.getSQLState() != null
                ? meaning(sql, sql.getSQLState()) + " (" + type + ", SQLSTATE " + sql.getSQLState() + ")"
                : type;
    }

    private static String meaning(SQLException failure, String state) {
        if (failure instanceof NoResponseException) {
            return NoResponseException.SUMMARY;
        }
        if (state.equals("55P03") || failure.getErrorCode() == MYSQL_LOCK_TIMEOUT) {
            return "a lock timeout";
        }
        if (state.startsWith("23")) {
            Matcher constraint = CONSTRAINT.matcher(String.valueOf(failure.getMessage()));
            return constraint.lookingAt()
                    ? "a violation of the constraint " + constraint.group(1)
                    : "a constraint violation";
        }
        if (state.startsWith("40")) {
            return "a conflict with another transaction";
        }
        if (state.equals("57014") || state.equals("70100")) {
            return "a statement timeout or cancellation";
        }
        return SqlStates.isConnectionFailure(failure) ? "a connection failure" : "a database error";
    }
}
