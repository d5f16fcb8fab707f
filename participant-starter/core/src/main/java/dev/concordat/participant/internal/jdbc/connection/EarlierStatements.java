package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import java.util.ArrayList;
import java.util.List;

/**
 * The SQL that has run on one application connection. It is parsed only when the connection is to be replaced, so that
 * statements outside conversations do not pay for that.
 */
final class EarlierStatements {

    private static final int MAX_KEPT = 64;

    private final List<String> statements = new ArrayList<>(0);
    private boolean incomplete;

    void add(String sql) {
        if (statements.size() < MAX_KEPT) {
            statements.add(sql);
        } else {
            incomplete = true;
        }
    }

    /** Whether later statements may depend on a setting of these that cannot be repeated. */
    boolean mayHaveChangedSession(SqlRules rules) {
        return incomplete
                || statements.stream()
                        .anyMatch(sql -> rules.traits(sql).variableChange().opaque() || rules.precedesTransaction(sql));
    }
}
