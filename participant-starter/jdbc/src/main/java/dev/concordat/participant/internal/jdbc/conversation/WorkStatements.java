package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.branch.BranchKey;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The statements that one unit of work has created on the held connection. */
final class WorkStatements {

    private static final Logger LOG = LoggerFactory.getLogger(WorkStatements.class);

    private final BranchKey key;
    private final List<Statement> statements = new ArrayList<>();

    WorkStatements(BranchKey key) {
        this.key = key;
    }

    void add(Statement statement) {
        statements.add(statement);
    }

    void close() {
        for (Statement statement : statements) {
            try {
                statement.close();
            } catch (SQLException e) {
                // The connection may be closed already, and the statement with it.
                LOG.debug("Could not close a statement, transaction={}, branch={}", key.transaction(), key.branch(), e);
            }
        }
        statements.clear();
    }
}
