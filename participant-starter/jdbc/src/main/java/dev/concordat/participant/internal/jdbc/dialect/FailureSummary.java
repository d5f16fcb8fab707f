package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.BranchRefusedException;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes a database failure for the record of an abort. It omits the server's message, which may quote a row. */
public final class FailureSummary {

    private static final int MYSQL_LOCK_TIMEOUT = 1205;
    private static final String POSTGRES_IN_FAILED_TRANSACTION = "25P02";

    /** PostgreSQL names the constraint in its first line, and the values in the next. */
    private static final Pattern CONSTRAINT = Pattern.compile(".*? constraint \"(.{1,63}?)\"(?![^\\s\\p{Punct}]|\")");

    /** PostgreSQL's words before the name of a constraint that can be deferred, by which applications tell failures apart. */
    private static final Map<String, String> VIOLATIONS = Map.of(
            "23505", "duplicate key value violates unique constraint",
            "23503", "violates foreign key constraint",
            "23P01", "conflicting key value violates exclusion constraint");

    private FailureSummary() {}

    /** Whether the failure only follows from an earlier one in its transaction, which explains an abort better. */
    public static boolean followsEarlierFailure(Throwable failure) {
        return SqlStates.of(failure).equals(POSTGRES_IN_FAILED_TRANSACTION);
    }

    /** Whether the failure is a lock timeout, a statement timeout or a cancellation. */
    public static boolean endsWait(Throwable failure) {
        return failure instanceof SQLException sql
                && (sql.getErrorCode() == MYSQL_LOCK_TIMEOUT
                        || Set.of("55P03", "57014", "70100").contains(String.valueOf(sql.getSQLState())));
    }

    /** Describes why a branch could not vote or commit. A conflict with another transaction is marked as transient. */
    public static String ofVote(@Nullable Throwable failure) {
        // The starter's refusals of a vote are fixed texts with a remedy.
        String text = failure instanceof BranchRefusedException refused
                ? String.valueOf(refused.getMessage()).replace("Global transaction " + refused.transaction() + ": ", "")
                : of(failure) + violation(failure);
        return SqlStates.transienceMarker(failure) + text;
    }

    private static String violation(@Nullable Throwable failure) {
        return failure instanceof SQLException sql && VIOLATIONS.containsKey(String.valueOf(sql.getSQLState()))
                ? ": " + VIOLATIONS.get(sql.getSQLState())
                        + constraint(sql).map(name -> " \"" + name + "\"").orElse("")
                : "";
    }

    /** The messages of a batch and of MySQL, which has error codes, quote values in their first line. */
    private static Optional<String> constraint(SQLException failure) {
        SQLException first = failure instanceof BatchUpdateException ? failure.getNextException() : failure;
        if (first == null || first.getErrorCode() != 0) {
            return Optional.empty();
        }
        Matcher constraint = CONSTRAINT.matcher(String.valueOf(first.getMessage()));
        return constraint.lookingAt() ? Optional.of(constraint.group(1)) : Optional.empty();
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
            return constraint(failure)
                    .map(name -> "a violation of the constraint " + name)
                    .orElse("a constraint violation");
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
