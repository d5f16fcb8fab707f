package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.SessionVariables;
import dev.concordat.participant.internal.jdbc.dialect.VariableChange;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * The variables that the application has set by SQL on one of its connections, such as its tenant. They follow that connection
 * to a held transaction and to replacements. Their values are read only when it leaves the session that has them.
 */
final class ConnectionVariables {

    /** Other statements outside a branch are not worth parsing. */
    private static final List<String> CANDIDATES = List.of("set", "reset", "use", "discard", "/*", "--");

    private final SessionGuard guard;
    private final ConnectionRoute route;
    private final BranchEnlistment enlistment;
    private final Set<String> names = new HashSet<>();
    private final Map<String, String> values = new HashMap<>();

    private Set<String> changing = Set.of();
    private boolean unread;
    private boolean hasOtherWork;
    private boolean hasInherited;

    /** The held connection on which the last statement ran. */
    private @Nullable BorrowedConnection lastHeld;

    ConnectionVariables(SessionGuard guard, ConnectionRoute route, BranchEnlistment enlistment) {
        this.guard = guard;
        this.route = route;
        this.enlistment = enlistment;
    }

    /** Returns what the text changes, if it is known. */
    VariableChange changeOf(@Nullable String sql) throws SQLException {
        return sql != null && (isCandidate(sql) || guard.rules().maySetVariableByFunction(sql))
                ? guard.rules().traits(sql).variableChange()
                : VariableChange.NONE;
    }

    private static boolean isCandidate(String sql) {
        String text = sql.stripLeading();
        for (String start : CANDIDATES) {
            if (StringUtils.startsWithIgnoreCase(text, start)) {
                return true;
            }
        }
        return false;
    }

    /** Called before a statement runs in the current session. */
    void beforeStatement(@Nullable String sql) throws SQLException {
        boolean held = guard.attachment() instanceof Attachment.Held;
        VariableChange change = held ? VariableChange.NONE : changeOf(sql);
        lastHeld = held ? guard.borrowed() : lastHeld;
        hasOtherWork |= !change.standalone();
        changing = change.lastingAmong(names);
        if (names.containsAll(changing)) {
            return;
        }
        Set<String> added = new HashSet<>(changing);
        added.removeAll(names);
        if (lastHeld != null
                && names.isEmpty()
                && !lastHeld.rememberedVariables().keySet().containsAll(added)) {
            // This may reset what a stored function has set there.
            lastHeld.markUnrestorable();
        }
        if (enlistment.expectsConversation()
                && needsOriginals(change, added)
                && guard.driver().state() == DriverView.State.IDLE) {
            remember(guard.borrowed(), guard.connection(), added);
        }
    }

    /**
     * After other work, the query costs a wrapper's reset a round trip, and changes what FOUND_ROWS() returns. But only a custom
     * variable has a known default, which the other work in a held transaction needs.
     */
    private boolean needsOriginals(VariableChange change, Set<String> added) throws SQLException {
        return !hasOtherWork
                || (change.standalone()
                        && !change.resetsAll()
                        && !added.stream().allMatch(guard.driver().variables()::isCustom));
    }

    private void remember(BorrowedConnection borrowed, Connection connection, Set<String> changed) throws SQLException {
        enlistment.cacheMetadata(connection);
        SessionVariables variables = enlistment.driver(connection).variables();
        borrowed.rememberVariables(variables, variables.read(connection, changed));
    }

    /** Called after that statement has succeeded. */
    void onSuccess() {
        if (!changing.isEmpty()) {
            names.addAll(changing);
            unread = true;
            route.recordVariables(changing);
        }
    }

    /** Records that the connection serves a local transaction. */
    void markUsed() {
        hasOtherWork = true;
    }

    /** Records a call of {@code setSchema} or {@code setCatalog}, of which each driver ignores one. */
    void onSchemaSetter() {
        unread |= names.contains(SessionVariables.SCHEMA) && !(guard.attachment() instanceof Attachment.Held);
    }

    /** Reads the values. Must precede a switch to another session. */
    void capture() throws SQLException {
        if (unread && !names.isEmpty()) {
            values.putAll(guard.driver().variables().read(guard.connection(), names));
            if (!guard.borrowed().rememberedVariables().keySet().containsAll(names)) {
                guard.borrowed().markUnrestorable();
                enlistment.recordSchemaBeforeScope();
            }
        }
        unread = false;
    }

    Map<String, String> values() {
        return Map.copyOf(values);
    }

    /** Records values that were set in another session. */
    void putAll(Map<String, String> changed) {
        names.addAll(changed.keySet());
        values.putAll(changed);
        route.recordVariables(changed.keySet());
    }

    /** Sets the values on a connection in auto-commit mode, until {@code borrowed} is closed. */
    void applyTo(BorrowedConnection borrowed, Connection connection) throws SQLException {
        if (!values.isEmpty()) {
            remember(borrowed, connection, values.keySet());
            enlistment.driver(connection).variables().write(connection, values);
        }
    }

    /** Begins with the values that {@link #close} has returned for an earlier connection. */
    void inherit(Map<String, String> earlier) throws SQLException {
        hasInherited = !earlier.isEmpty();
        putAll(earlier);
        BorrowedConnection.inAutoCommit(guard.connection(), () -> {
            applyTo(guard.borrowed(), guard.connection());
            return true;
        });
    }

    /**
     * Returns the values for the later connections of the call, if this one was borrowed only to set them, as by
     * {@code JdbcTemplate} outside a local transaction. The session must then be restored.
     */
    Map<String, String> close() throws SQLException {
        if (hasInherited
                || (unread
                        && !hasOtherWork
                        && BranchScope.current()
                                .filter(scope -> scope.rules().joinsEveryStatement())
                                .isPresent())) {
            capture();
            return values();
        }
        if (!(guard.attachment() instanceof Attachment.Held)) {
            guard.borrowed().forgetVariables();
        }
        return Map.of();
    }
}
