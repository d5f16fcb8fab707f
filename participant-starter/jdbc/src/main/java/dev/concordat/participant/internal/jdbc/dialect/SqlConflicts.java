package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.support.Causes;
import dev.concordat.participant.internal.transaction.branch.Conflict;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Recognizes the errors with which a database reports a conflict with another transaction. */
public final class SqlConflicts {

    private static final int MYSQL_DEADLOCK = 1213;
    private static final int MARIADB_RECORD_CHANGED = 1020;

    private SqlConflicts() {}

    /** Records the failure of a statement, a commit or a vote in the scope. Any other error supersedes an earlier conflict. */
    public static void record(BranchScope scope, @Nullable Throwable failure) {
        if (failure != null && !FailureSummary.followsEarlierFailure(failure)) {
            find(failure)
                    .ifPresentOrElse(
                            conflict -> scope.conflicts().record(conflict, failure), scope.conflicts()::onWork);
        }
    }

    /** Returns the conflict that the exception or one of its causes reports. */
    public static Optional<Conflict> find(@Nullable Throwable failure) {
        return Causes.find(failure, SQLException.class)
                .flatMap(sql -> of(sql).stream())
                .findFirst();
    }

    private static Optional<Conflict> of(SQLException failure) {
        int code = failure.getErrorCode();
        return Optional.ofNullable(
                switch (String.valueOf(failure.getSQLState())) {
                    case "40001" -> code == MYSQL_DEADLOCK ? Conflict.DEADLOCK : Conflict.SERIALIZATION;
                    // PostgreSQL's state, and that of XA_RBDEADLOCK.
                    case "40P01", "XA102" -> Conflict.DEADLOCK;
                    case "HY000" -> code == MARIADB_RECORD_CHANGED ? Conflict.SERIALIZATION : null;
                    default -> null;
                });
    }
}
