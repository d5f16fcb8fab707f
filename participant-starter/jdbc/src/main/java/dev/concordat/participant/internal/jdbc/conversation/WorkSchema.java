package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import java.sql.SQLException;
import java.util.Objects;
import org.springframework.util.StringUtils;

/** Keeps one unit of work from running in a schema that other work has chosen for the session that they share. */
final class WorkSchema {

    private final BranchTransaction transaction;
    private final HeldSession session;
    private final BorrowedConnection borrowed;
    private final ExclusiveUse connection;

    /** The session's count of changes after this work's own last one. */
    private int seenChanges;

    /** Runs an action while no other work uses the connection. */
    @FunctionalInterface
    interface ExclusiveUse {
        void run(Sql.Action action) throws SQLException;
    }

    WorkSchema(
            BranchTransaction transaction, HeldSession session, BorrowedConnection borrowed, ExclusiveUse connection) {
        this.transaction = transaction;
        this.session = session;
        this.borrowed = borrowed;
        this.connection = connection;
    }

    /** Records that this work chooses a schema itself. */
    void recordChange() {
        seenChanges = session.schemaChanges().incrementAndGet();
    }

    /** Runs a call of {@code setCatalog}, and remembers the catalog that the pool expects. */
    void change(Sql.Action change) throws SQLException {
        connection.run(() -> {
            String before = borrowed.connection().getCatalog();
            change.run();
            if (StringUtils.hasLength(before)) {
                borrowed.rememberCatalog(before);
            } else {
                borrowed.markUnrestorable();
            }
            if (!Objects.equals(before, borrowed.connection().getCatalog())
                    || session.schemaChanges().get() != 0) {
                recordChange();
            }
        });
    }

    /** Refuses a statement that would run in the schema that other work has chosen. */
    void requireOriginal() throws SQLException {
        int changes = session.schemaChanges().get();
        if (changes == seenChanges || changes == session.verifiedSchemaChanges().get()) {
            return;
        }
        connection.run(() -> {
            String expected = session.profile().schema();
            String actual = transaction.driver().profile(borrowed.connection()).schema();
            if (!actual.equals(expected)) {
                throw Refusals.schemaChangedByOtherWork(transaction.key().transaction(), expected, actual);
            }
        });
        session.verifiedSchemaChanges().set(changes);
    }
}
