package dev.concordat.participant.internal.jdbc.mysql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a ROLLBACK in a stored program of one branch. The server rejects it in an XA transaction, but the program's handler can
 * swallow that error, and the writes that it meant to undo stay. The session counts the rejected statement, so that counter is
 * read before the branch's first program and at its vote.
 *
 * <p>That query would replace the results of ROW_COUNT() and FOUND_ROWS(). Once a program has taken one of them, the branches
 * of its schema therefore read the counter before their first statement. The branch that reveals this has no initial count, and
 * is proven clean only if its session has never rolled back. Not thread-safe.
 */
final class IgnoredRollbacks {

    private static final Logger LOG = LoggerFactory.getLogger(IgnoredRollbacks.class);
    private static final String COUNTER = "com_rollback";
    private static final Pattern CALL = Pattern.compile("(?i)(?:\\{\\s*)?call\\s+((?:`[^`]+`|[^\\s(}`])+)");
    private static final Pattern LAST_RESULT = Pattern.compile("(?i)\\b(?:row_count|found_rows)\\s*\\(");
    private static final int MAX_PROGRAMS = 16;

    private final MySqlDriverView driver;
    private final Set<String> programs = new LinkedHashSet<>();
    private final AtomicBoolean readsAtStart;
    private boolean firstStatement = true;
    private boolean programFollows;
    private boolean takesLastResult;
    private boolean unchecked;
    private @Nullable String initialCount;

    /** All branches of a schema share {@code readsAtStart}. */
    IgnoredRollbacks(MySqlDriverView driver, AtomicBoolean readsAtStart) {
        this.driver = driver;
        this.readsAtStart = readsAtStart;
    }

    /** Records a statement that runs a stored program. */
    void recordProgram(String sql) {
        programFollows = true;
        takesLastResult |= initialCount == null && LAST_RESULT.matcher(sql).find();
        if (programs.size() < MAX_PROGRAMS) {
            programs.add(sql);
        }
    }

    void beforeStatement() {
        boolean first = firstStatement;
        boolean due = initialCount == null && !unchecked && (programFollows || (first && readsAtStart.get()));
        firstStatement = false;
        programFollows = false;
        if (due && takesLastResult && !first) {
            unchecked = true;
            readsAtStart.set(true);
        } else if (due) {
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
        return programs.isEmpty() || initialCount == null || initialCount.equals(count(connection))
                ? Optional.empty()
                : Optional.of(procedureNames());
    }

    /** Whether the branch has no initial count, and its session has rolled back at some time. */
    boolean isInconclusive(Connection connection) throws SQLException {
        return unchecked && !"0".equals(count(connection));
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
