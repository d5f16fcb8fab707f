package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.jdbc.dialect.ConversationSql;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Separates the units of work of a held transaction by savepoints. Requires exclusive use of the connection. */
final class HeldSavepoints {

    private final BranchTransaction transaction;
    private final HeldConnection line;
    private volatile boolean begun;
    private int count;

    /** The savepoint at which the current read-only work began. */
    private @Nullable String readingSince;

    HeldSavepoints(BranchTransaction transaction, HeldConnection line) {
        this.transaction = transaction;
        this.line = line;
    }

    /** Whether the first unit of work has begun. Any thread may call this. */
    boolean isBegun() {
        return begun;
    }

    /** Begins a unit of work and returns its savepoint. The first begins the transaction instead, and has none. */
    @Nullable
    String begin(String instanceMark, boolean onlyReads) throws SQLException {
        ConversationSql sql = transaction.work().conversation();
        if (!begun) {
            transaction.work().begin(line.connection());
            line.execute(sql.mark(transaction.key().transaction(), instanceMark));
            begun = true;
            return null;
        }
        String savepoint = "concordat_" + ++count;
        line.execute(sql.savepoint(savepoint, readingSince, onlyReads));
        readingSince = onlyReads ? savepoint : null;
        return savepoint;
    }

    /** Completes a unit of work. */
    void keep() throws SQLException {
        if (readingSince != null) {
            Optional<String> sql = transaction.work().conversation().endReadOnly(readingSince);
            if (sql.isPresent()) {
                line.execute(sql.get());
            }
            readingSince = null;
        }
    }

    /** The savepoint is kept: a failed call rolls back to where its first unit of work began. */
    void undoTo(String savepoint) throws SQLException {
        line.execute("rollback to savepoint " + savepoint);
        readingSince = null;
    }
}
