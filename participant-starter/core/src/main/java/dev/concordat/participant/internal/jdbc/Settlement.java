package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.branch.BranchAction;
import dev.concordat.participant.internal.branch.FenceKind;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.branch.PhaseTwoPlan;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore.Performed;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.jdbc.fence.FenceJournal;
import dev.concordat.participant.internal.resource.OrderResult;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;

/**
 * Executes orders for the prepared branches of one database, by following the steps of a {@link PhaseTwoPlan}.
 * Thread-safe.
 */
final class Settlement {

    private final PreparedBranches branches;
    private final Gid.Owner owner;
    private final FenceJournal journal;
    private final ReachedServer server;
    private final DeferredCallbacks callbacks;
    private final HeldTransactions held;

    Settlement(PreparedBranches branches, DeferredCallbacks callbacks, HeldTransactions held) {
        this.branches = branches;
        this.owner = branches.owner();
        this.journal = branches.journal();
        this.server = branches.server();
        this.callbacks = callbacks;
        this.held = held;
    }

    /** Executes one order for one branch. */
    OrderResult of(Order order, BranchKey key, PhaseTwoPlan plan) {
        long mark = server.mark();
        try {
            return follow(order, key, plan, mark);
        } catch (DataAccessException e) {
            if (SqlStates.READ_ONLY_TRANSACTION.equals(SqlStates.of(e)) && !server.isOnePrimarySince(mark)) {
                return busy(order, ReachedServer.NOT_ONE_PRIMARY);
            }
            throw e;
        }
    }

    private OrderResult follow(Order order, BranchKey key, PhaseTwoPlan plan, long mark) {
        PhaseTwoPlan.Step step = plan.start();
        BranchStore.@Nullable Found seen = null;
        boolean replicated = false;
        while (true) {
            if (step instanceof PhaseTwoPlan.Step.FindPrepared) {
                seen = branches.store().find(owner, key).orElse(null);
                step = seen != null && seen.isForeign()
                        ? plan.foundForeign(seen.owner(), seen.self())
                        : plan.found(seen == null ? null : seen.gid());
            } else if (step instanceof PhaseTwoPlan.Step.FindFence) {
                step = fenced(order, key, plan);
            } else if (step instanceof PhaseTwoPlan.Step.Perform act) {
                Performed performed = perform(act.move(), key, act.gid(), seen == null ? null : seen.role());
                replicated = performed.replicated();
                step = plan.performed(performed.effect());
            } else if (step instanceof PhaseTwoPlan.Step.Answered answered) {
                String doubt = doubtAbout(answered.answer(), replicated, mark);
                return doubt == null ? ended(key, answered.answer()) : busy(order, doubt);
            } else if (step instanceof PhaseTwoPlan.Step.Busy busy) {
                return busy(order, busy.why());
            } else {
                throw new IllegalStateException("no such step: " + step);
            }
        }
    }

    /**
     * Returns the reason why the result must not be reported yet; null if it may. A yes vote and {@code done} must
     * survive a failover. Our own write has waited for the synchronous standbys; evidence that another session wrote
     * may not have.
     */
    private @Nullable String doubtAbout(BranchAction.Answer answer, boolean replicated, long mark) {
        boolean promises = answer.result() == Vote.PREPARED
                || answer.result() == CommitResult.DONE
                || answer.result() == AbortResult.DONE;
        if (replicated && (promises || answer.result() == Vote.REFUSED)) {
            return null;
        }
        if (promises && server.isOnePrimarySince(mark) && !branches.store().awaitReplication(owner)) {
            return "the synchronous standby has not confirmed this branch yet";
        }
        return server.isOnePrimarySince(mark) ? null : ReachedServer.NOT_ONE_PRIMARY;
    }

    /** A commit without any evidence is a hazard, unless the dialect finds that the branch may still commit. */
    private PhaseTwoPlan.Step fenced(Order order, BranchKey key, PhaseTwoPlan plan) {
        FenceKind kind = journal.find(key).orElse(null);
        Optional<String> pending =
                kind == null && order == Order.COMMIT ? branches.store().stillPending(owner, key) : Optional.empty();
        return pending.isPresent() ? new PhaseTwoPlan.Step.Busy(pending.get()) : plan.fenced(kind);
    }

    private OrderResult ended(BranchKey key, BranchAction.Answer answer) {
        if (answer.result() == CommitResult.DONE) {
            isOver(key, true);
        } else if (answer.result() == AbortResult.DONE) {
            isOver(key, false);
        }
        return new OrderResult(answer.result(), answer.detail());
    }

    private void isOver(BranchKey key, boolean committed) {
        callbacks.fire(key, committed);
        held.fire(key, committed);
    }

    /** Whether callbacks wait here for the outcome of this branch. */
    boolean isWaitedFor(BranchKey key) {
        return callbacks.waitFor(key) || held.isWaitedFor(key);
    }

    /**
     * Runs the deferred callbacks of branches whose order went to another instance. Only a fence row proves that a
     * branch is finished: without one, it may be about to be prepared or to get its tombstone.
     *
     * @return the finished branches
     */
    Set<BranchKey> hear(Collection<BranchKey> awaited) {
        Map<BranchKey, FenceKind> over = journal.findAll(awaited);
        over.forEach((key, kind) -> isOver(key, kind == FenceKind.WORK));
        return over.keySet();
    }

    private Performed perform(BranchAction move, BranchKey key, String gid, @Nullable String role) {
        if (move instanceof BranchAction.LeaveTombstone) {
            boolean left = journal.leaveTombstone(key);
            return new Performed(left ? PhaseTwoPlan.Effect.DONE : PhaseTwoPlan.Effect.OVERTAKEN, left);
        }
        boolean commits = move instanceof BranchAction.CommitPrepared;
        if (!commits && !(move instanceof BranchAction.RollBackPrepared)) {
            throw new IllegalArgumentException("not to be performed: " + move);
        }
        BranchStore store = branches.store();
        Performed performed = commits ? store.commit(owner, gid, role) : store.rollBack(owner, gid, role);
        if (performed.effect() == PhaseTwoPlan.Effect.DONE) {
            branches.slotIsFree(gid, commits);
        }
        return performed;
    }

    private static OrderResult busy(Order order, String why) {
        return switch (order) {
            case PREPARE -> throw new IllegalStateException(why + "; retry later");
            case COMMIT -> new OrderResult(CommitResult.RETRY, why);
            case ABORT -> new OrderResult(AbortResult.RETRY, why);
        };
    }
}
