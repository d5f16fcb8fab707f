package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.branch.PreparePlan;
import dev.concordat.participant.internal.branch.PreparePlan.Step;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Ends a branch's database transaction and produces its vote, by executing the steps of a {@link PreparePlan}. Each
 * instance is used once.
 */
final class BranchEnding implements OpenBranch.Voting {

    private final BranchStart start;
    private final OpenBranch open;
    private final PreparedBranches branches;
    private final SlotGate.Slot slot;
    private final @Nullable BranchKey givenOut;
    private final boolean onReplica;
    private boolean endedElsewhere;
    private @Nullable Exception problem;

    /**
     * The result of ending the transaction.
     *
     * @param gid name of the prepared transaction; null unless the vote is {@code prepared}
     * @param problem the failure that occurred while ending it, if any
     * @param elsewhere whether it was ended by SQL, so that its outcome is unknown
     */
    record Ended(Vote vote, @Nullable Gid gid, @Nullable Exception problem, boolean elsewhere) {}

    /** {@code givenOut} is the key without the database tag, by which the caller knows the branch; null if no caller assigned one. */
    BranchEnding(
            BranchStart start,
            OpenBranch open,
            PreparedBranches branches,
            SlotGate.Slot slot,
            @Nullable BranchKey givenOut,
            boolean onReplica) {
        this.start = start;
        this.open = open;
        this.branches = branches;
        this.slot = slot;
        this.givenOut = givenOut;
        this.onReplica = onReplica;
    }

    /**
     * Commits the transaction if it wrote nothing, and otherwise prepares it. On any failure it is rolled back and
     * refused.
     *
     * @param timeLeft time until the deadline, never negative
     */
    Ended vote(Connection connection, Duration timeLeft) {
        PreparePlan plan = new PreparePlan(start.owner(), start.key());
        Step step = plan.start();
        while (!(step instanceof Step.Voted voted)) {
            step = next(step, plan, connection, timeLeft);
        }
        if (voted.gid() != null) {
            branches.remember(voted.gid());
            slot.isPrepared();
        }
        return new Ended(voted.vote(), voted.gid(), problem, endedElsewhere);
    }

    private Step next(Step step, PreparePlan plan, Connection connection, Duration timeLeft) {
        if (step instanceof Step.RollBack refusal) {
            rollBack(connection, refusal.cause());
            return plan.rolledBack();
        }
        try {
            return carryOut(step, plan, connection, timeLeft);
        } catch (SQLException | RuntimeException e) {
            problem = e instanceof SQLException sql ? open.explainsVote(sql) : e;
            return plan.failed(e instanceof SQLException sql && open.isOutcomeUnknown(sql));
        }
    }

    private Step carryOut(Step step, PreparePlan plan, Connection connection, Duration timeLeft) throws SQLException {
        if (step instanceof Step.LookForWrites) {
            if (!start.driver().isSessionOf(connection)) {
                throw Refusals.sessionSwitched(start.key().transaction());
            }
            return plan.looked(
                    open.needsPrepare(connection, timeLeft, this),
                    timeLeft.isZero() ? timeLeft : open.timeout(timeLeft));
        }
        if (step instanceof Step.CommitReadOnly) {
            open.commitReadOnly(connection);
            return plan.committed();
        }
        if (step instanceof Step.Prepare prepare) {
            refuseLateWork();
            open.prepare(connection, prepare.gid(), this);
            return plan.prepared();
        }
        if (step instanceof Step.FindPrepared find) {
            return plan.found(branches.isPrepared(find.gid()));
        }
        throw new IllegalStateException("no such step: " + step);
    }

    /** The caller cannot know the branch's database, so it may have aborted the branch under the untagged id. */
    private void refuseLateWork() {
        if (givenOut != null && branches.isAborted(givenOut)) {
            throw new BranchRefusedException(
                    start.key().transaction(),
                    "branch " + givenOut.branch() + " has already ended; this work came too late",
                    null);
        }
    }

    /** A replica can be promoted while a branch runs there, and then accepts PREPARE. */
    @Override
    public void prepare(Gid gid, OpenBranch.Preparation preparation) throws SQLException {
        if (onReplica) {
            throw Refusals.onReplica(start.key());
        }
        slot.prepare(start.key(), gid.format(), preparation);
    }

    @Override
    public void trialEnded(Gid gid) {
        branches.slotIsFree(gid.format(), false);
    }

    @Override
    public boolean isPrepared(Gid gid) {
        return branches.isPrepared(gid);
    }

    @Override
    public BranchRefusedException endedUnseen() {
        endedElsewhere = true;
        return Refusals.endedElsewhere(start.key());
    }

    private void rollBack(Connection connection, PreparePlan.Cause cause) {
        Exception thrown = problem;
        if (thrown == null || cause == PreparePlan.Cause.TIME_IS_UP) {
            thrown = new BranchRefusedException(
                    start.key().transaction(), "it timed out before this branch was prepared", null);
            problem = thrown;
        }
        try {
            // Otherwise the caller's cleanup, which turns auto-commit back on, would commit the remaining work.
            open.rollBack(connection);
        } catch (SQLException e) {
            thrown.addSuppressed(e);
        }
    }
}
