package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Separates the units of work of a held transaction by savepoints. Each new one replaces those of finished work, because
 * PostgreSQL keeps a lock for every savepoint until its release. Requires exclusive use of the connection.
 */
final class HeldSavepoints {

    private final BranchTransaction transaction;
    private final HeldConnection heldConnection;
    private final Predicate<String> inUse;
    private final HeldVariables variables;
    private final Map<String, Runnable> variableMarks = new HashMap<>();
    private volatile boolean begun;

    /** The savepoints that exist, from the outermost. Each is named after its depth. */
    private final List<String> stack = new ArrayList<>();

    /** The savepoint at which the current read-only work began. */
    private @Nullable String readOnlySavepoint;

    /** {@code inUse} is whether an active call or unit of work may still roll back to a savepoint. */
    HeldSavepoints(
            BranchTransaction transaction,
            HeldConnection heldConnection,
            HeldVariables variables,
            Predicate<String> inUse) {
        this.variables = variables;
        this.inUse = inUse;
        this.transaction = transaction;
        this.heldConnection = heldConnection;
    }

    /** Whether the first unit of work has begun. Any thread may call this. */
    boolean hasBegun() {
        return begun;
    }

    /** Begins a unit of work and returns its savepoint. The first begins the transaction instead, and has none. */
    @Nullable
    String begin(String instanceMark, boolean readOnly) throws SQLException {
        if (!begun) {
            transaction
                    .openBranch()
                    .beginHeld(
                            heldConnection.connection(),
                            instanceMark,
                            heldConnection.session().ordinal());
            begun = true;
            if (readOnly) {
                // This savepoint only limits the read-only mode.
                push(true);
            }
            return null;
        }
        return push(readOnly);
    }

    private String push(boolean readOnly) throws SQLException {
        transaction.openBranch().beforeSavepoint();
        boolean replaces = forgetFinished();
        String savepoint = "concordat_" + (stack.size() + 1);
        heldConnection.execute(
                transaction.openBranch().conversation().savepoint(savepoint, replaces, readOnlySavepoint, readOnly));
        if (readOnlySavepoint != null) {
            // It has been set again.
            variableMarks.put(readOnlySavepoint, variables.mark());
        }
        stack.add(savepoint);
        variableMarks.put(savepoint, variables.mark());
        readOnlySavepoint = readOnly ? savepoint : null;
        return savepoint;
    }

    /** Forgets the innermost savepoints that are no longer needed, without releasing them. Returns whether there were any. */
    boolean forgetFinished() {
        int before = stack.size();
        while (!stack.isEmpty() && !isNeeded(stack.get(stack.size() - 1))) {
            stack.remove(stack.size() - 1);
        }
        return stack.size() < before;
    }

    private boolean isNeeded(String savepoint) {
        return savepoint.equals(readOnlySavepoint) || inUse.test(savepoint);
    }

    /** Whether the database rejects the writes of the current unit of work. Only such a mode has to be ended. */
    boolean isReadOnlyEnforced() {
        return readOnlySavepoint != null
                && transaction
                        .openBranch()
                        .conversation()
                        .endReadOnly(readOnlySavepoint)
                        .isPresent();
    }

    /**
     * Begins a statement that is undone only with its call, and returns that call's savepoint. One for each statement would
     * cost a round trip, and overflow PostgreSQL's cache of subtransactions.
     */
    @Nullable
    String share(@Nullable String savepointOfCall) throws SQLException {
        complete();
        return savepointOfCall;
    }

    /** Completes a unit of work. */
    void complete() throws SQLException {
        if (readOnlySavepoint != null) {
            Optional<String> sql = transaction.openBranch().conversation().endReadOnly(readOnlySavepoint);
            if (sql.isPresent()) {
                heldConnection.execute(sql.get());
                variableMarks.put(readOnlySavepoint, variables.mark());
            }
            readOnlySavepoint = null;
        }
    }

    /** The savepoint is kept: a failed call rolls back to where its first unit of work began. */
    void rollBackTo(String savepoint) throws SQLException {
        transaction.trace().onRollback();
        heldConnection.execute("rollback to savepoint " + savepoint);
        Objects.requireNonNull(variableMarks.get(savepoint)).run();
        // The rollback may bring back a schema that other work had chosen.
        heldConnection.session().verifiedSchemaChanges().set(0);
        stack.subList(stack.indexOf(savepoint) + 1, stack.size()).clear();
        readOnlySavepoint = null;
    }
}
