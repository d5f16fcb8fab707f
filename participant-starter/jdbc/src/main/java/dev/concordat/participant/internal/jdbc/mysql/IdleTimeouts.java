package dev.concordat.participant.internal.jdbc.mysql;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Builds the statements with which MariaDB ends a held transaction whose holder is frozen or lost. MySQL has no such setting.
 *
 * <p>The server applies the first of these that is not zero: {@code idle_write_transaction_timeout} or its read-only
 * counterpart, {@code idle_transaction_timeout}, and {@code wait_timeout}. A variable is set only where that shortens the limit.
 */
final class IdleTimeouts {

    /** Each variable, with the limit that applies while it is zero. A held transaction has always written its mark. */
    private static final Map<String, String> VARIABLES =
            Map.of("idle_write_transaction_timeout", "0", "idle_transaction_timeout", "@@session.wait_timeout");

    private static final String SET = "@concordat_%1$s = @@session.%1$s, session %1$s = cast("
            + "if(coalesce(nullif(@@session.%1$s, 0), %3$s) > %2$d, %2$d, @@session.%1$s) as unsigned)";

    private IdleTimeouts() {}

    static String set(long seconds) {
        return statement(SET, seconds);
    }

    static String reset(long seconds) {
        return statement(LockTimeouts.RESET, seconds);
    }

    private static String statement(String assignment, long seconds) {
        return VARIABLES.entrySet().stream()
                .map(variable ->
                        String.format(Locale.ROOT, assignment, variable.getKey(), seconds, variable.getValue()))
                .collect(Collectors.joining(", ", "set ", ""));
    }
}
