package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.ContextSnapshot;
import dev.concordat.participant.internal.context.LocalTransactions;
import dev.concordat.participant.internal.context.LocalWorks;
import dev.concordat.participant.internal.jdbc.dialect.SqlTraits;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A local transaction of the application that runs as one unit of work in a held transaction. */
final class HeldWork extends LocalBranch {

    private static final Logger LOG = LoggerFactory.getLogger(HeldWork.class);

    private final HeldTransaction held;
    private final boolean onlyReads;
    private final Thread thread = Thread.currentThread();
    private final Optional<LocalTransactions.Begun> local = LocalTransactions.innermost();
    private final List<Statement> made = new ArrayList<>();
    private @Nullable String savepoint;
    private int keptInsideBefore;
    private boolean seemsToRead = true;

    /** {@code onlyReads} is true if the application has declared this local transaction read-only. */
    HeldWork(BranchScope scope, BranchId name, HeldTransaction held, boolean onlyReads) {
        super(scope, name, held.transaction());
        this.held = held;
        this.onlyReads = onlyReads;
    }

    boolean onlyReads() {
        return onlyReads;
    }

    boolean isOfThisThread() {
        return thread.equals(Thread.currentThread());
    }

    /** Whether the current thread is nested in this work: it is the work's thread, or received its context from it. */
    boolean contains() {
        return isOfThisThread() || local.filter(ContextSnapshot::comesFrom).isPresent();
    }

    /** {@code mark} is the savepoint at which the work began; null if it began the whole transaction. */
    void begun(@Nullable String mark, int keptInside) {
        savepoint = mark;
        keptInsideBefore = keptInside;
    }

    @Nullable
    String savepoint() {
        return savepoint;
    }

    /** Tracks a statement to close when this work ends, because the next work uses the same connection. */
    void made(Statement statement) {
        made.add(statement);
    }

    private void closeStatements() {
        for (Statement statement : made) {
            try {
                statement.close();
            } catch (SQLException e) {
                // The connection may be closed already, and the statement with it.
                LOG.debug(
                        "Could not close a statement, transaction={}, branch={}",
                        key().transaction(),
                        key().branch(),
                        e);
            }
        }
        made.clear();
    }

    @Override
    Connection connection() {
        return held.connection();
    }

    @Override
    void uses(@Nullable String sql) throws SQLException {
        held.checkOpen();
        super.uses(sql);
        if (sql == null) {
            return;
        }
        SqlTraits traits = transaction().driver().rules().traits(sql);
        seemsToRead &= traits.seemsToRead();
        if (traits.setsSession()) {
            held.sessionIsTouched();
        }
        if (traits.goesBack()) {
            goesBack();
        }
    }

    /**
     * Called for a rollback to an earlier point, which also undoes nested work. Marks the global transaction
     * rollback-only if any nested work has succeeded since this work began.
     */
    void goesBack() {
        if (held.keptInside() != keptInsideBefore) {
            scope().branches()
                    .setRollbackOnly(
                            "undone-inner-work",
                            "the local transaction of branch " + name()
                                    + " was rolled back, fully or partly, which also undid the work of"
                                    + " nested calls and other threads in the same database");
        }
    }

    /** Runs an operation other than an application statement, with exclusive use of the connection. */
    void onLine(Step step) throws SQLException {
        held.takeLine(this);
        try {
            step.run();
        } finally {
            held.leaveLine();
        }
    }

    /** An operation on the held connection. */
    @FunctionalInterface
    interface Step {
        void run() throws SQLException;
    }

    @Override
    void runs(Statement statement) throws SQLException {
        held.takeLine(this);
        super.runs(statement);
    }

    @Override
    void rests() {
        if (held.hasLine()) {
            super.rests();
            held.leaveLine();
        }
    }

    @Override
    boolean isGone() {
        return !held.isOver() && super.isGone();
    }

    @Override
    BranchRefusedException endedElsewhere() {
        if (held.isOver()) {
            scope().branches().voted(name(), Vote.REFUSED);
            return held.refused();
        }
        held.end("it was ended by SQL");
        return super.endedElsewhere();
    }

    @Override
    void commit() throws SQLException {
        closeStatements();
        try {
            held.keep(this);
        } catch (SQLException | RuntimeException e) {
            goesBack();
            scope().branches().voted(name(), Vote.REFUSED, LocalWorks.current(), "it could not be kept: " + e);
            throw e;
        }
        scope().branches().joined(name(), key().branch(), held.instance(), LocalWorks.current());
        held.defer(this);
    }

    @Override
    void rollBack() throws SQLException {
        transaction().overlap().ifPresent(scope()::hint);
        closeStatements();
        try {
            goesBack();
            if (!held.isOver()) {
                held.undo(this);
            }
        } catch (BranchRefusedException e) {
            if (!held.isOver()) {
                throw e;
            }
            LOG.debug(
                    "Could not undo work because the held transaction has ended, transaction={}, branch={}",
                    key().transaction(),
                    key().branch(),
                    e);
        } finally {
            isRolledBack();
        }
    }

    /**
     * Keeps work that seems to only read, including any writes of its queries, because the server cannot report whether
     * a part of a transaction has written.
     */
    @Override
    void isLeftOpen() throws SQLException {
        if (seemsToRead) {
            commit();
        } else {
            rollBack();
        }
    }

    @Override
    void isLost() {
        held.end("the connection of its work was closed");
        isRolledBack();
    }
}
