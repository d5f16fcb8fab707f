package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * What ties one application connection to its session: open statements, earlier SQL and direct use of the driver. The SQL is
 * parsed only when the connection is to be replaced, so that statements outside conversations do not pay for that.
 */
final class SessionUse {

    private static final int MAX_KEPT = 64;

    private final SessionGuard guard;
    private final Set<Statement> open = Collections.newSetFromMap(new IdentityHashMap<>(2));
    private final List<String> statements = new ArrayList<>(0);
    private boolean incomplete;
    private boolean unwrapped;

    SessionUse(SessionGuard guard) {
        this.guard = guard;
    }

    /** Records a statement whose results keep the connection from returning to its pool. */
    void onOpen(Statement statement) {
        if (!(guard.attachment() instanceof Attachment.Held)) {
            open.add(statement);
        }
    }

    void onClose(Statement statement) {
        open.remove(statement);
    }

    /** Forgets the open statements, which stay with the connection that has been replaced. */
    void onReplacement() {
        open.clear();
    }

    boolean hasOpenStatements() {
        return !open.isEmpty();
    }

    /** Records that statements may bypass the wrapper from now on. */
    void markUnwrapped() {
        unwrapped = true;
    }

    boolean isUnwrapped() {
        return unwrapped;
    }

    /** Records SQL that may run on the application's own connection. */
    void recordStatement(String sql) {
        if (statements.size() < MAX_KEPT) {
            statements.add(sql);
        } else {
            incomplete = true;
        }
    }

    /** Whether later statements may depend on a setting of the earlier ones that cannot be repeated. */
    boolean mayHaveChangedSession(SqlRules rules) {
        return incomplete
                || statements.stream()
                        .anyMatch(sql -> rules.traits(sql).variableChange().opaque() || rules.precedesTransaction(sql));
    }
}
