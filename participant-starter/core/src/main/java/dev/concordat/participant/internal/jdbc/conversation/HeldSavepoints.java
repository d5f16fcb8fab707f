package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Separates the units of work of a held transaction by savepoints. Requires exclusive use of the connection. */
final class HeldSavepoints {

    private final BranchTransaction transaction;
    private final HeldConnection heldConnection;
    private volatile boolean begun;
    private int count;

    /** The savepoint at which the current read-only work began. */
    private @Nullable String readOnlySavepoint;

    HeldSavepoints(BranchTransaction transaction, HeldConnection heldConnection) {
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
            return null;
        }
        String savepoint = "concordat_" + ++count;
        heldConnection.execute(
                transaction.openBranch().conversation().savepoint(savepoint, readOnlySavepoint, readOnly));
        readOnlySavepoint = readOnly ? savepoint : null;
        return savepoint;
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
            }
            readOnlySavepoint = null;
        }
    }

    /** The savepoint is kept: a failed call rolls back to where its first unit of work began. */
    void rollBackTo(String savepoint) throws SQLException {
        heldConnection.execute("rollback to savepoint " + savepoint);
        readOnlySavepoint = null;
    }
}
