package dev.concordat.participant.internal.jdbc.mysql;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Builds the statements that limit a session's waits for row and metadata locks. On MariaDB, they travel with the
 * first and last statements of a branch. On MySQL, each would cost a round trip, so the limits stay in force between
 * branches and are reset before work outside global transactions.
 */
final class LockTimeouts {

    private static final List<String> VARIABLES = List.of("innodb_lock_wait_timeout", "lock_wait_timeout");

    /** Keeps a value that the session has set itself, and a lower one of the server. */
    private static final String SET = "@concordat_%1$s = @@session.%1$s, session %1$s = cast("
            + "if(@@session.%1$s = @@global.%1$s, least(@@global.%1$s, %2$d), @@session.%1$s) as unsigned)";

    /** Keeps a value that the application has set since. */
    static final String RESET = "session %1$s = cast("
            + "if(@@session.%1$s = %2$d, coalesce(@concordat_%1$s, @@global.%1$s), @@session.%1$s) as unsigned)";

    private LockTimeouts() {}

    /** Rounds up, because the server counts whole seconds. */
    static long seconds(Duration timeout) {
        return timeout.plusMillis(999).toSeconds();
    }

    static String set(long seconds) {
        return statement(SET, seconds);
    }

    static String reset(long seconds) {
        return statement(RESET, seconds);
    }

    private static String statement(String assignment, long seconds) {
        return VARIABLES.stream()
                .map(name -> String.format(Locale.ROOT, assignment, name, seconds))
                .collect(Collectors.joining(", ", "set ", ""));
    }
}
