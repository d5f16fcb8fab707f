package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.branch.PreparePlan;
import dev.concordat.participant.internal.branch.PreparePlan.Step;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Ends a branch's database transaction and produces its vote, by executing the steps of a {@link PreparePlan}. Each
 * instance is used once.
 */
final class BranchEnding {

    private final BranchTransaction transaction;
    private final BranchSettings settings;
    private final SlotGate.Slot slot;
    private final Traces traces;
    private boolean endedElsewhere;
    private @Nullable Exception problem;

    /**
     * The facts about the transaction's work that are known without querying the server.
     *
     * @param written whether the server has reported written rows; false proves nothing
     * @param mayNotify whether a statement may have sent a notification
     * @param executed whether a statement was executed
     * @param begun whether the database must have a transaction open
     * @param seemsToRead whether all statements are plain queries; a function that they call may still write
     */
    record Traces(boolean written, boolean mayNotify, boolean executed, boolean begun, boolean seemsToRead) {}

    BranchEnding(BranchTransaction transaction, BranchSettings settings, SlotGate.Slot slot, Traces traces) {
        this.transaction = transaction;
        this.settings = settings;
        this.slot = slot;
        this.traces = traces;
    }

    /**
     * Commits the transaction if it wrote nothing, and otherwise prepares it. On any failure it is rolled back and
     * refused.
     *
     * @param timeLeft time until the deadline, never negative
     */
    BranchTransaction.Ended vote(Connection connection, Duration timeLeft) {
        PreparePlan plan = new PreparePlan(settings.owner(), transaction.key());
        Step step = plan.start();
        while (!(step instanceof Step.Voted voted)) {
            step = next(step, plan, connection, timeLeft);
        }
        if (voted.gid() != null) {
            transaction.resource().remember(voted.gid());
            slot.isPrepared();
        }
        return new BranchTransaction.Ended(voted.vote(), voted.gid(), problem, endedElsewhere);
    }

    private Step next(Step step, PreparePlan plan, Connection connection, Duration timeLeft) {
        if (step instanceof Step.RollBack refusal) {
            rollBack(connection, refusal.cause());
            return plan.rolledBack();
        }
        try {
            return carryOut(step, plan, connection, timeLeft);
        } catch (SQLException | RuntimeException e) {
            problem = e instanceof SQLException sql ? Refusals.explained(transaction.key(), sql) : e;
            return plan.failed(e instanceof SQLException sql && SqlStates.isOutcomeUnknown(sql));
        }
    }

    private Step carryOut(Step step, PreparePlan plan, Connection connection, Duration timeLeft) throws SQLException {
        if (step instanceof Step.LookForWrites) {
            if (!transaction.driver().isSessionOf(connection)) {
                transaction.driver().rollBack();
                throw Refusals.sessionSwitched(transaction.key().transaction());
            }
            return plan.looked(traces.written() || hasWritten(connection, timeLeft), timeLeft);
        }
        if (step instanceof Step.CommitReadOnly) {
            connection.commit();
            return plan.committed();
        }
        if (step instanceof Step.Prepare prepare) {
            refuseLateWork();
            prepare(connection, prepare.gid());
            return plan.prepared();
        }
        if (step instanceof Step.FindPrepared find) {
            return plan.found(transaction.resource().isPrepared(find.gid()));
        }
        throw new IllegalStateException("no such step: " + step);
    }

    /** The caller cannot know the branch's database, so it may have aborted the branch under the untagged id. */
    private void refuseLateWork() {
        BranchKey givenOut = transaction.givenOut();
        if (givenOut != null && transaction.resource().isAborted(givenOut)) {
            throw new BranchRefusedException(
                    transaction.key().transaction(),
                    "branch " + givenOut.branch() + " has already ended; this work came too late",
                    null);
        }
    }

    private void prepare(Connection connection, Gid gid) throws SQLException {
        if (transaction.driver().state() == DriverView.State.IDLE) {
            throw endedUnseen();
        }
        refuseOnReplica();
        try (Statement statement = connection.createStatement()) {
            String sql = GuardedPrepare.sql(
                    gid, transaction.waitBound(), transaction.resource().fence(), role());
            slot.prepare(transaction.key(), gid.format(), () -> statement.execute(sql));
            if (ReplicationBarrier.mayHaveBeenCanceled(statement)
                    && !transaction.resource().isPrepared(gid)) {
                throw Refusals.notReplicated(transaction.key());
            }
        }
    }

    /** A replica can be promoted while a branch runs there, and then accepts PREPARE. */
    private void refuseOnReplica() {
        if (transaction.isOnReplica()) {
            throw Refusals.onReplica(transaction.key());
        }
    }

    /** Returns the SQL that switches back to the role of phase two. */
    private String role() throws SQLException {
        DriverView driver = transaction.driver();
        return transaction.resource().owners().roleFor(driver.login()).sql(driver.setting("session_authorization"));
    }

    private boolean hasWritten(Connection connection, Duration timeLeft) throws SQLException {
        if (transaction.driver().state() == DriverView.State.IDLE) {
            if (traces.begun()) {
                throw endedUnseen();
            }
            // An idle session proves nothing after a statement: a wrapper may have executed it in another session.
            if (!traces.executed()) {
                return false;
            }
        }
        if (traces.seemsToRead() && transaction.driver().state() == DriverView.State.OPEN) {
            boolean committed = GuardedCommit.commit(connection, transaction.driver());
            if (!committed) {
                transaction.hasWrittenUnseen();
            }
            return !committed;
        }
        boolean assigned;
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select pg_catalog.pg_current_xact_id_if_assigned()")) {
            assigned = row.next() && row.getString(1) != null;
        }
        if (!assigned && traces.mayNotify()) {
            proveSilent(connection, timeLeft);
        }
        return assigned;
    }

    /**
     * Verifies that the transaction has sent no notification. A notification assigns no transaction id, and a commit
     * would deliver it before the decision. PREPARE rejects a transaction that has notified. One that has only read is
     * rolled back after this trial, which has no effect.
     */
    private void proveSilent(Connection connection, Duration timeLeft) throws SQLException {
        refuseOnReplica();
        String gid = new Gid(settings.owner(), transaction.key(), timeLeft).format();
        try (Statement statement = connection.createStatement()) {
            String sql = role() + "prepare transaction '" + gid + "'";
            slot.prepare(transaction.key(), gid, () -> statement.execute(sql));
        }
        transaction.resource().rollBack(gid);
    }

    private BranchRefusedException endedUnseen() {
        endedElsewhere = true;
        return Refusals.endedElsewhere(transaction.key());
    }

    private void rollBack(Connection connection, PreparePlan.Cause cause) {
        Exception thrown = problem;
        if (thrown == null || cause == PreparePlan.Cause.TIME_IS_UP) {
            thrown = new BranchRefusedException(
                    transaction.key().transaction(), "it timed out before this branch was prepared", null);
            problem = thrown;
        }
        try {
            // Otherwise the caller's cleanup, which turns auto-commit back on, would commit the remaining work.
            connection.rollback();
        } catch (SQLException e) {
            thrown.addSuppressed(e);
        }
    }
}
