package dev.concordat.participant.internal.jdbc.mysql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a ROLLBACK in a stored program of one branch. The server rejects it in an XA transaction, but the program's handler can
 * swallow that error, and the writes that it meant to undo stay. The session counts the rejected statement, so that counter is
 * read before the branch's first program and at its vote. Not thread-safe.
 */
final class IgnoredRollbacks {

    private static final Logger LOG = LoggerFactory.getLogger(IgnoredRollbacks.class);
    private static final String COUNTER = "com_rollback";
    private static final Pattern CALL = Pattern.compile("(?i)(?:\\{\\s*)?call\\s+((?:`[^`]+`|[^\\s(}`])+)");
    private static final int MAX_PROGRAMS = 16;

    private final MySqlDriverView driver;
    private final Set<String> programs = new LinkedHashSet<>();
    private boolean programFollows;
    private @Nullable String initialCount;

    IgnoredRollbacks(MySqlDriverView driver) {
        this.driver = driver;
    }

    /** Records a statement that runs a stored program. */
    void recordProgram(String sql) {
        programFollows = true;
        if (programs.size() < MAX_PROGRAMS) {
            programs.add(sql);
        }
    }

    void beforeStatement() {
        if (programFollows && initialCount == null) {
            programFollows = false;
            try {
                Connection connection = driver.physical();
                initialCount = connection == null ? null : count(connection);
            } catch (SQLException e) {
                // If the connection is lost or busy, the application's statement reports that next.
                LOG.warn("Could not read Com_rollback, so a ROLLBACK in a stored procedure may go unnoticed", e);
            }
        }
    }

    /** Returns the programs that the branch has run, if one of them has tried to roll back. */
    Optional<String> find(Connection connection) throws SQLException {
        return initialCount == null || initialCount.equals(count(connection))
                ? Optional.empty()
                : Optional.of(procedureNames());
    }

    private static @Nullable String count(Connection connection) throws SQLException {
        return Rows.show(connection, "show session status", List.of(COUNTER)).get(COUNTER);
    }

    /** Omits the arguments, which are the application's data. */
    private String procedureNames() {
        String names = programs.stream()
                .flatMap(sql -> SqlScanner.statements(sql, driver.session().backslashEscapes).stream())
                .map(CALL::matcher)
                .filter(Matcher::lookingAt)
                .map(call -> call.group(1))
                .distinct()
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? "unknown" : names;
    }
}
