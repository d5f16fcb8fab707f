package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.OnePhaseOutcome;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.internal.OnePhase;
import dev.concordat.protocol.internal.Sleep;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commits a transaction's only branch, and resolves a lost response through the fence row. Used once. */
final class OnePhaseCommitter implements OnePhaseOutcome.Fence {

    private static final Logger LOG = LoggerFactory.getLogger(OnePhaseCommitter.class);
    private static final BranchId FENCE_BRANCH = new BranchId(OnePhase.FENCE_BRANCH);
    private static final long RETRY_MILLIS = 100;

    private final OnePhaseCommit state;
    private final BranchRegistry registry;
    private final BranchKey key;
    private final BranchKey fenceKey;
    private final OpenBranch branch;
    private final PreparedBranches branches;
    private long epoch;

    OnePhaseCommitter(
            OnePhaseCommit state,
            BranchRegistry registry,
            BranchKey key,
            OpenBranch branch,
            PreparedBranches branches) {
        this.state = state;
        this.registry = registry;
        this.key = key;
        this.fenceKey = key.withBranch(FENCE_BRANCH);
        this.branch = branch;
        this.branches = branches;
    }

    /** Returns empty, without sending anything, if the transaction needs two phases. */
    Optional<OnePhaseCommit.Result> tryCommit(Connection connection, OpenBranch.VoteContext context, VoteWaits waits) {
        if (!registry.trySealForOnePhase(key.branch())) {
            return Optional.empty();
        }
        // Stays if an Error interrupts the commit.
        state.setResult(result(OnePhaseOutcome.UNKNOWN, null));
        state.setResult(commit(connection, context, waits));
        return state.result();
    }

    private OnePhaseCommit.Result commit(Connection connection, OpenBranch.VoteContext context, VoteWaits waits) {
        try {
            waits.run(() -> branch.commitOnePhase(connection, fenceKey, context));
            return result(OnePhaseOutcome.COMMITTED, null);
        } catch (SQLException e) {
            boolean rejected = !branch.isOutcomeUnknown(e);
            return rollBack(connection, waits, e) && rejected
                    ? result(OnePhaseOutcome.ABORTED, branch.translateVoteFailure(e))
                    : recover(e);
        } catch (RuntimeException e) {
            rollBack(connection, waits, e);
            return e instanceof BranchRefusedException ? result(OnePhaseOutcome.ABORTED, e) : recover(e);
        }
    }

    /** Returns false if the session is gone, as after an error with which the server went down. */
    private boolean rollBack(Connection connection, VoteWaits waits, Exception failure) {
        try {
            waits.run(() -> branch.rollBack(connection));
            return true;
        } catch (SQLException e) {
            failure.addSuppressed(e);
            return false;
        }
    }

    private OnePhaseCommit.Result recover(Exception failure) {
        long deadline = System.nanoTime() + state.timeouts().decisionBudget().toNanos();
        OnePhaseOutcome outcome = resolve();
        while (outcome == OnePhaseOutcome.UNKNOWN
                && System.nanoTime() - deadline < 0
                && Sleep.unlessInterrupted(Duration.ofMillis(RETRY_MILLIS))) {
            outcome = resolve();
        }
        LOG.warn(
                "A one-phase commit was not confirmed, so its fence row was checked, transaction={}, outcome={}, problem={}",
                key.transaction(),
                outcome,
                failure.toString());
        return result(
                outcome,
                outcome == OnePhaseOutcome.ABORTED
                        ? new GlobalTransactionAbortedException(
                                key.transaction(),
                                AbortCode.VOTE_REFUSED.wireName(),
                                "its one-phase commit failed: " + failure,
                                failure)
                        : failure);
    }

    private OnePhaseOutcome resolve() {
        try {
            return OnePhaseOutcome.resolve(this);
        } catch (RuntimeException e) {
            LOG.debug("Could not check the fence row of a one-phase commit, transaction={}", key.transaction(), e);
            return OnePhaseOutcome.UNKNOWN;
        }
    }

    private OnePhaseCommit.Result result(OnePhaseOutcome outcome, @Nullable Exception failure) {
        return new OnePhaseCommit.Result(key, outcome, failure);
    }

    @Override
    public boolean writeTombstone() {
        return branches.journal().writeTombstone(fenceKey);
    }

    @Override
    public Optional<FenceKind> find() {
        epoch = branches.primaryTracker().epoch();
        return branches.journal().find(fenceKey);
    }

    @Override
    public boolean isDurable() {
        return branches.store().awaitReplication(branches.owner())
                && branches.primaryTracker().isSamePrimarySince(epoch);
    }

    /** A row's age counts from the start of its database transaction, which follows that of the global one. */
    @Override
    public boolean mayBePurged() {
        Duration retention = state.timeouts().fenceRetention();
        return retention != null
                && !Instant.now().isBefore(key.transaction().createdAt().plus(retention));
    }
}
