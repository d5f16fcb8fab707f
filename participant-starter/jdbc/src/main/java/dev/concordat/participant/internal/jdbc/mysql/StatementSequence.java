package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * Sends statements to MySQL, each of which runs only if the earlier ones have succeeded. The server ensures that for several
 * statements in one text. A session accepts such a text only during the sequence, because it would make SQL injection in the
 * application's statements worse.
 */
final class StatementSequence {

    /** Fails like {@link #failIf} if the previous statement has left a warning. It takes no round trip of its own. */
    static final String FAIL_ON_WARNING = failIf("@@warning_count > 0");

    private StatementSequence() {}

    /** Returns a statement that fails with {@link MySqlErrors#OUT_OF_RANGE} if the condition holds. SIGNAL has no condition. */
    static String failIf(String condition) {
        return "do exp(1000 * (" + condition + "))";
    }

    /** Takes three round trips with Connector/J, one if the URL allows such texts, and otherwise one for each statement. */
    static void send(Connection connection, List<String> statements) throws SQLException {
        PhysicalConnection physical = PhysicalConnection.find(connection);
        List<String> joined = List.of(String.join("; ", statements));
        if (physical != null && physical.alwaysAcceptsSeveralStatements()) {
            sendEach(connection, joined);
        } else if (physical != null && physical.tryAcceptSeveralStatements(true)) {
            BorrowedConnection.thenCleanUp(connection, () -> sendEach(connection, joined), () -> {
                if (!physical.tryAcceptSeveralStatements(false)) {
                    throw new SQLException("The session still accepts several statements in one text");
                }
            });
        } else {
            sendEach(connection, statements);
        }
    }

    private static boolean sendEach(Connection connection, List<String> texts) throws SQLException {
        try (Statement statement = MySqlDatabase.createStatement(connection)) {
            for (String sql : texts) {
                if (!sql.equals(FAIL_ON_WARNING)) {
                    statement.executeUpdate(sql);
                } else if (statement.getWarnings() != null) {
                    throw new SQLException("A statement has left a warning", "22003", MySqlErrors.OUT_OF_RANGE);
                }
            }
        }
        return true;
    }
}
