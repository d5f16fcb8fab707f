package dev.concordat.participant.internal.jdbc.mysql;

import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The error numbers of MySQL and MariaDB, whose SQLSTATEs are too coarse and differ between the drivers. */
final class MySqlErrors {

    static final int RECORD_CHANGED = 1020;
    static final int DATABASE_DENIED = 1044;
    static final int NO_DATABASE = 1046;
    static final int UNKNOWN_COMMAND = 1047;
    static final int DUPLICATE_KEY = 1062;
    static final int SYNTAX = 1064;
    static final int TABLE_DENIED = 1142;
    static final int COLUMN_DENIED = 1143;
    static final int NO_TABLE = 1146;
    static final int INCOMPLETE_ROLLBACK = 1196;
    static final int LOCK_TIMEOUT = 1205;
    static final int LOCK_TABLE_FULL = 1206;
    static final int DEADLOCK = 1213;
    static final int PRIVILEGE_MISSING = 1227;
    static final int SERVER_READ_ONLY = 1290;
    static final int XA_UNKNOWN = 1397;
    static final int XA_WRONG_STATE = 1399;
    static final int XA_OUTSIDE = 1400;
    static final int XA_ERROR = 1401;
    static final int XA_ROLLED_BACK = 1402;
    static final int XA_DUPLICATE = 1440;
    static final int IN_TRANSACTION = 1568;
    static final int XA_TIMED_OUT = 1613;
    static final int XA_DEADLOCK = 1614;
    static final int SIGNAL = 1644;
    static final int OUT_OF_RANGE = 1690;
    static final int MIXED_ENGINES = 1785;
    static final int READ_ONLY = 1792;
    static final int LOCK_NOWAIT = 3572;
    static final int XA_TEMPORARY_TABLE = 4091;

    private static final Set<Integer> UNAVAILABLE =
            Set.of(DATABASE_DENIED, NO_DATABASE, TABLE_DENIED, COLUMN_DENIED, NO_TABLE);
    private static final Set<Integer> ROLLS_BACK =
            Set.of(RECORD_CHANGED, LOCK_TABLE_FULL, DEADLOCK, XA_ROLLED_BACK, XA_TIMED_OUT, XA_DEADLOCK);
    private static final Set<Integer> REJECTED = Set.of(DUPLICATE_KEY, LOCK_TIMEOUT, XA_WRONG_STATE, SIGNAL, READ_ONLY);

    private MySqlErrors() {}

    /** Returns the first error number in an exception's cause chain; zero if there is none. */
    static int of(@Nullable Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql && sql.getErrorCode() > 0) {
                return sql.getErrorCode();
            }
        }
        return 0;
    }

    /** Whether a table is missing or may not be used. The server does not reveal a missing table to everyone. */
    static boolean isTableUnavailable(Throwable e) {
        return UNAVAILABLE.contains(of(e));
    }

    /** Whether the server has rolled back the whole transaction. Any other error undoes only its statement. */
    static boolean hasRolledBack(SQLException e) {
        return ROLLS_BACK.contains(of(e)) || isInXaState(e, "ROLLBACK ONLY");
    }

    /** Whether a statement was rejected in this state of the XA transaction. The server does not translate its name. */
    static boolean isInXaState(SQLException e, String state) {
        return of(e) == XA_WRONG_STATE && String.valueOf(e.getMessage()).contains(state);
    }

    /** MariaDB uses the number for another error. */
    static boolean rejectsTemporaryTable(SQLException e) {
        return of(e) == XA_TEMPORARY_TABLE && String.valueOf(e.getMessage()).contains("emporary");
    }

    /** Whether an error of the statements that prepare a branch proves that it is not prepared. */
    static boolean provesUnprepared(SQLException e) {
        return REJECTED.contains(of(e)) || hasRolledBack(e) || isTableUnavailable(e);
    }
}
