package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Infers from the statements of one branch whether it has written, which the server does not report. Not thread-safe. */
final class XaWrites {

    private static final Logger LOG = LoggerFactory.getLogger(XaWrites.class);
    private static final int MAX_QUERIES = 64;

    private final BranchKey key;
    private final MySqlDriverView driver;
    private final boolean readOnly;
    private final Set<String> queries = new HashSet<>();
    private boolean used;
    private boolean unwrapped;
    private boolean hasText;
    private boolean likelyReadOnly = true;

    XaWrites(BranchKey key, MySqlDriverView driver, boolean readOnly) {
        this.key = key;
        this.driver = driver;
        this.readOnly = readOnly;
    }

    void expectStatement(boolean withText) {
        hasText = withText;
    }

    void record(String sql, MySqlTraits traits) {
        likelyReadOnly &= traits.likelyReadOnly();
        if (likelyReadOnly && queries.size() <= MAX_QUERIES) {
            queries.add(sql);
        }
    }

    void beforeStatement() {
        used = true;
        // An updatable result set writes without a text.
        likelyReadOnly &= hasText;
    }

    void markWritten() {
        likelyReadOnly = false;
    }

    void onUnwrap() {
        unwrapped = true;
        used = true;
    }

    /** False if the branch has run no statement, or the server has rejected any write. */
    boolean arePossible() {
        return used && !readOnly;
    }

    boolean areLikely() {
        return !likelyReadOnly;
    }

    /** Whether the catalog confirms for each query that it calls no function that could write. */
    boolean areRuledOutByCatalog(Connection connection) {
        if (unwrapped || queries.size() > MAX_QUERIES) {
            return false;
        }
        if (queries.stream().anyMatch(query -> driver.rules().traits(query).hasLastingEffect())) {
            // The queries below would replace the result of SQL_CALC_FOUND_ROWS.
            return false;
        }
        try {
            SessionSettings session = SessionSettings.of(connection);
            QueryInspector inspector = new QueryInspector(connection);
            for (String query : queries) {
                if (!inspector.inspect(query, session, true).functions().isEmpty()) {
                    return false;
                }
            }
            return true;
        } catch (SQLException e) {
            LOG.debug("A query may have written, transaction={}, branch={}", key.transaction(), key.branch(), e);
            return false;
        }
    }
}
