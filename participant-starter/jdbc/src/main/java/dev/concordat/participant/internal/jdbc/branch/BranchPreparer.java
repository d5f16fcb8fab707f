package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.NoResponseException;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.OnePhaseOutcome;
import dev.concordat.participant.internal.transaction.branch.PreparePlan;
import dev.concordat.participant.internal.transaction.branch.PreparePlan.Step;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Ends a branch's database transaction and produces its vote, by executing the steps of a {@link PreparePlan}. Each
 * instance is used once.
 */
public final class BranchPreparer implements OpenBranch.VoteContext {

    private final BranchStart start;
    private final OpenBranch openBranch;
    private final PreparedBranches branches;
    private final SlotAllocator.Slot slot;
    private final @Nullable BranchKey callerKey;
    private final boolean onReplica;
    private final Runnable beforePrepare;
    private final VoteWaits waits;
    private boolean endedExternally;
    private @Nullable Exception failure;

    /**
     * The result of ending the transaction.
     *
     * @param gid name of the prepared transaction; null if there is none
     * @param failure the failure that occurred while ending it, if any
     * @param endedExternally whether it was ended by SQL, so that its outcome is unknown
     */
    public record Result(
            Vote vote, @Nullable Gid gid, @Nullable Exception failure, boolean endedExternally) {}

    /** {@code callerKey} is the key without the database tag, by which the caller knows the branch; null if no caller assigned one. */
    BranchPreparer(
            BranchStart start,
            OpenBranch openBranch,
            PreparedBranches branches,
            SlotAllocator.Slot slot,
            @Nullable BranchKey callerKey,
            boolean onReplica,
            Runnable beforePrepare,
            VoteWaits waits) {
        this.start = start;
        this.openBranch = openBranch;
        this.branches = branches;
        this.slot = slot;
        this.callerKey = callerKey;
        this.onReplica = onReplica;
        this.beforePrepare = beforePrepare;
        this.waits = waits;
    }

    /**
     * Commits the transaction if it wrote nothing, and otherwise prepares it. On any failure it is rolled back and
     * refused.
     *
     * @param timeLeft time until the deadline, never negative
     * @param onePhase commits the transaction instead of preparing it, if it qualifies; null if more work may follow
     */
    Result vote(Connection connection, Duration timeLeft, @Nullable OnePhaseCommitter onePhase) {
        PreparePlan plan = new PreparePlan(start.owner(), start.key());
        Step step = plan.start();
        while (!(step instanceof Step.Voted voted)) {
            if (step instanceof Step.PrepareTransaction && onePhase != null && !onReplica) {
                Optional<OnePhaseCommit.Result> onePhaseResult = onePhase.tryCommit(connection, this, waits);
                if (onePhaseResult.isPresent()) {
                    return new Result(
                            equivalentVote(onePhaseResult.get().outcome()),
                            null,
                            onePhaseResult.get().failure(),
                            endedExternally);
                }
            }
            step = next(step, plan, connection, timeLeft);
        }
        if (voted.gid() != null) {
            branches.cacheGid(voted.gid());
            slot.markPrepared();
        }
        return new Result(voted.vote(), voted.gid(), failure, endedExternally);
    }

    /** Returns the vote of a branch in the same local state: finished, rolled back or in doubt. It is never sent. */
    private static Vote equivalentVote(OnePhaseOutcome outcome) {
        return switch (outcome) {
            case COMMITTED -> Vote.READ_ONLY;
            case ABORTED -> Vote.REFUSED;
            case UNKNOWN -> Vote.PREPARED;
        };
    }

    private Step next(Step step, PreparePlan plan, Connection connection, Duration timeLeft) {
        if (step instanceof Step.RollBack refusal) {
            rollBack(connection, refusal.cause());
            return plan.onRolledBack();
        }
        try {
            return execute(step, plan, connection, timeLeft);
        } catch (SQLException | RuntimeException e) {
            if (failure instanceof NoResponseException cause) {
                // The lookup has failed for the same reason.
                cause.addSuppressed(e);
            } else {
                failure = e instanceof SQLException sqlException ? openBranch.translateVoteFailure(sqlException) : e;
            }
            return plan.onFailure(e instanceof SQLException sqlException && openBranch.isOutcomeUnknown(sqlException));
        }
    }

    private Step execute(Step step, PreparePlan plan, Connection connection, Duration timeLeft) throws SQLException {
        if (step instanceof Step.CheckForWrites) {
            if (!start.driver().isSessionOf(connection)) {
                throw Refusals.sessionSwitched(start.key().transaction());
            }
            return plan.onWriteCheck(
                    waits.call(() -> openBranch.needsPrepare(connection, timeLeft, this)),
                    timeLeft.isZero() ? timeLeft : openBranch.timeout(timeLeft));
        }
        if (step instanceof Step.CommitReadOnly) {
            waits.run(() -> openBranch.commitReadOnly(connection));
            return plan.onCommitted();
        }
        if (step instanceof Step.PrepareTransaction prepareTransaction) {
            refuseLateWork();
            beforePrepare.run();
            waits.run(() -> openBranch.prepare(connection, prepareTransaction.gid(), this));
            return plan.onPrepared();
        }
        if (step instanceof Step.FindPrepared find) {
            return plan.onPreparedLookup(branches.isPrepared(find.gid()));
        }
        throw new IllegalStateException("no such step: " + step);
    }

    /** The caller cannot know the branch's database, so it may have aborted the branch under the untagged id. */
    private void refuseLateWork() {
        if (callerKey != null && branches.isAborted(callerKey)) {
            throw Refusals.branchAlreadyEnded(callerKey, null);
        }
    }

    /** A replica can be promoted while a branch runs there, and then accepts PREPARE. */
    @Override
    public void prepare(Gid gid, Sql.Action preparation) throws SQLException {
        if (onReplica) {
            throw Refusals.onReplica(start.key());
        }
        slot.prepare(start.key(), gid.format(), preparation);
    }

    @Override
    public void onTrialPrepareRolledBack(Gid gid) {
        branches.releaseSlot(gid.format(), false);
    }

    @Override
    public boolean isPrepared(Gid gid) {
        return branches.isPrepared(gid);
    }

    @Override
    public BranchRefusedException onEndedExternally() {
        endedExternally = true;
        return Refusals.endedExternally(start.key());
    }

    private void rollBack(Connection connection, PreparePlan.Cause cause) {
        Exception thrown = failure;
        if (thrown == null || cause == PreparePlan.Cause.TIMEOUT) {
            thrown = Guards.refuse(start.key().transaction(), "it timed out before this branch was prepared");
            failure = thrown;
        }
        try {
            // Otherwise the caller's cleanup, which turns auto-commit back on, would commit the remaining work.
            waits.run(() -> openBranch.rollBack(connection));
        } catch (SQLException e) {
            thrown.addSuppressed(e);
        }
    }
}
