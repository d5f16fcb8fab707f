package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.branch.PreparedBranches;
import dev.concordat.participant.internal.jdbc.branch.PrimaryTracker;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore.WriteResult;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.internal.transaction.branch.BranchAction;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OrderType;
import dev.concordat.participant.internal.transaction.branch.PhaseTwoPlan;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.WireName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataAccessResourceFailureException;

/**
 * Executes orders for the prepared branches of one database, by following the steps of a {@link PhaseTwoPlan}.
 * Thread-safe.
 */
final class PhaseTwoExecutor {

    private final PreparedBranches branches;
    private final Gid.Owner owner;
    private final JdbcFenceJournal journal;
    private final PrimaryTracker primaryTracker;
    private final DeferredCallbacks callbacks;
    private final HeldTransactions held;

    PhaseTwoExecutor(PreparedBranches branches, DeferredCallbacks callbacks, HeldTransactions held) {
        this.branches = branches;
        this.owner = branches.owner();
        this.journal = branches.journal();
        this.primaryTracker = branches.primaryTracker();
        this.callbacks = callbacks;
        this.held = held;
    }

    /** Executes one order for one branch. */
    <R extends WireName> BranchAction.Result<R> execute(BranchKey key, PhaseTwoPlan<R> plan) {
        long epoch = primaryTracker.epoch();
        try {
            return runPlan(key, plan, epoch);
        } catch (DataAccessException e) {
            if (SqlStates.hasLostConnection(e)) {
                throw new DataAccessResourceFailureException(
                        "The database did not respond, or closed the connection", e.getCause());
            }
            if (SqlStates.READ_ONLY_TRANSACTION.equals(SqlStates.of(e)) && !primaryTracker.isSamePrimarySince(epoch)) {
                return retryLater(plan.type(), PrimaryTracker.PRIMARY_CHANGED);
            }
            throw e;
        }
    }

    private <R extends WireName> BranchAction.Result<R> runPlan(BranchKey key, PhaseTwoPlan<R> plan, long epoch) {
        PhaseTwoPlan.Step<R> step = plan.start();
        BranchStore.@Nullable PreparedTransaction prepared = null;
        boolean replicated = false;
        while (true) {
            switch (step) {
                case PhaseTwoPlan.Step.FindPrepared<R> _ -> {
                    prepared = branches.store().find(owner, key).orElse(null);
                    step = prepared != null && prepared.isForeign()
                            ? plan.onForeignOwner(prepared.owner(), prepared.serviceRole())
                            : plan.onPreparedLookup(prepared == null ? null : prepared.gid());
                }
                case PhaseTwoPlan.Step.FindFence<R> _ -> step = readFence(key, plan);

                case PhaseTwoPlan.Step.Perform<R> perform -> {
                    WriteResult writeResult =
                            perform(perform.action(), key, perform.gid(), prepared == null ? null : prepared.role());
                    replicated = writeResult.replicated();
                    step = plan.onPerformed(writeResult.effect());
                }
                case PhaseTwoPlan.Step.Done<R> done -> {
                    String retryReason = checkDurability(plan.type(), done.result(), replicated, epoch);
                    return retryReason == null ? complete(key, done.result()) : retryLater(plan.type(), retryReason);
                }
                case PhaseTwoPlan.Step.Busy<R> busy -> {
                    return retryLater(plan.type(), busy.reason());
                }
            }
        }
    }

    /**
     * Returns the reason why the result must not be reported yet; null if it may. A yes vote and {@code done} must
     * survive a failover. Our own write has waited for the synchronous standbys; evidence that another session wrote
     * may not have.
     */
    private <R extends WireName> @Nullable String checkDurability(
            OrderType<R> type, BranchAction.Result<R> result, boolean replicated, long epoch) {
        boolean mustBeDurable = result.result().equals(type.success());
        if (replicated && (mustBeDurable || result.result() == Vote.REFUSED)) {
            return null;
        }
        if (mustBeDurable
                && primaryTracker.isSamePrimarySince(epoch)
                && !branches.store().awaitReplication(owner)) {
            return "the synchronous standby has not confirmed this branch yet";
        }
        return primaryTracker.isSamePrimarySince(epoch) ? null : PrimaryTracker.PRIMARY_CHANGED;
    }

    /** A commit without any evidence is a hazard, unless the dialect finds that the branch may still commit. */
    private <R extends WireName> PhaseTwoPlan.Step<R> readFence(BranchKey key, PhaseTwoPlan<R> plan) {
        FenceKind kind = journal.find(key).orElse(null);
        Optional<String> pending = kind == null && plan.type().order() == Order.COMMIT
                ? branches.store().pendingReason(owner, key)
                : Optional.empty();
        return pending.isPresent() ? new PhaseTwoPlan.Step.Busy<>(pending.get()) : plan.onFenceLookup(kind);
    }

    private <R extends WireName> BranchAction.Result<R> complete(BranchKey key, BranchAction.Result<R> result) {
        if (result.result() == CommitResult.DONE) {
            fireCallbacks(key, true);
        } else if (result.result() == AbortResult.DONE) {
            fireCallbacks(key, false);
        }
        return result;
    }

    private void fireCallbacks(BranchKey key, boolean committed) {
        callbacks.fire(key, committed);
        held.fireCallbacks(key, committed);
    }

    /**
     * Runs the deferred callbacks of branches that another instance has finished, since coordinators deliver an order
     * to any instance. Queries the database only if callbacks are waiting. Only a fence row proves that a branch is
     * finished: without one, it may be about to be prepared or to get its tombstone.
     *
     * @param prepared the gids from the last scan, whose branches are not finished yet
     */
    void fireCompletedCallbacks(Set<String> prepared) {
        if (!callbacks.mayHavePending()) {
            return;
        }
        List<BranchKey> awaited = branches.gidCache().all().entrySet().stream()
                .filter(entry -> !prepared.contains(entry.getValue()))
                .map(Map.Entry::getKey)
                .filter(key -> callbacks.hasPending(key) || held.hasPendingCallbacks(key))
                .toList();
        if (!awaited.isEmpty()) {
            Map<BranchKey, FenceKind> finished = journal.findAll(awaited);
            finished.forEach((key, kind) -> fireCallbacks(key, kind == FenceKind.WORK));
            finished.keySet().forEach(branches::forget);
        }
    }

    private WriteResult perform(BranchAction<?> action, BranchKey key, String gid, @Nullable String role) {
        if (action instanceof BranchAction.WriteTombstone) {
            boolean written = journal.writeTombstone(key);
            return new WriteResult(written ? PhaseTwoPlan.Effect.DONE : PhaseTwoPlan.Effect.LOST_RACE, written);
        }
        boolean commit = action instanceof BranchAction.CommitPrepared;
        if (!commit && !(action instanceof BranchAction.RollBackPrepared)) {
            throw new IllegalArgumentException("not to be performed: " + action);
        }
        BranchStore store = branches.store();
        WriteResult writeResult = commit ? store.commit(owner, gid, role) : store.rollBack(owner, gid, role);
        if (writeResult.effect() == PhaseTwoPlan.Effect.DONE) {
            branches.releaseSlot(gid, commit);
        }
        return writeResult;
    }

    private static <R extends WireName> BranchAction.Result<R> retryLater(OrderType<R> type, String reason) {
        R retry = type.retry();
        if (retry == null) {
            throw new IllegalStateException(reason + "; retry later");
        }
        return new BranchAction.Result<>(retry, reason);
    }
}
