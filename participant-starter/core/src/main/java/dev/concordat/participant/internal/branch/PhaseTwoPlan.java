package dev.concordat.participant.internal.branch;

import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.branch.BranchEvidence.Fenced;
import dev.concordat.participant.internal.branch.BranchEvidence.Nothing;
import dev.concordat.participant.internal.branch.BranchEvidence.Prepared;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import org.jspecify.annotations.Nullable;

/**
 * Plans the execution of one order for one branch: read the evidence, act as {@link BranchMachine} directs, and read
 * again until there is a result. Each method takes the result of a step and returns the next step. Pure apart from its
 * own fields; not thread-safe.
 */
public final class PhaseTwoPlan {

    private static final int MAX_MOVES = 4;
    private static final Step BUSY = new Step.Busy("the branch is still active");

    /** The next step for the runner to execute. */
    public sealed interface Step {

        /** Query the branch's prepared transaction, then call {@link PhaseTwoPlan#found}. */
        record FindPrepared() implements Step {}

        /**
         * Query the visible fence row, then call {@link PhaseTwoPlan#fenced}. This step follows the query for the
         * prepared transaction, so it detects a branch that commits in between.
         */
        record FindFence() implements Step {}

        /**
         * Execute this action, then call {@link PhaseTwoPlan#performed}.
         *
         * @param gid name of the prepared transaction; empty for a tombstone
         */
        record Perform(BranchAction move, String gid) implements Step {}

        /** Final step: return this result. */
        record Answered(BranchAction.Answer answer) implements Step {}

        /** Final step: no action is possible now, and the order must be retried. */
        record Busy(String why) implements Step {}
    }

    /** The result of executing an action. */
    public enum Effect {
        /** The action succeeded. */
        DONE,
        /** Another session acted first; the evidence shows the resulting state. */
        OVERTAKEN,
        /** Another session is currently working on the branch. */
        BUSY
    }

    private final Order order;
    private final @Nullable String remembered;
    private final boolean once;
    private boolean unseen;
    private boolean withdrawn;
    private int looks;

    /** Creates a plan. {@code remembered} is the cached gid, if any, which saves the lookup before a commit. */
    public PhaseTwoPlan(Order order, @Nullable String remembered) {
        this(order, remembered, false);
    }

    private PhaseTwoPlan(Order order, @Nullable String remembered, boolean once) {
        this.order = order;
        this.remembered = remembered;
        this.once = once;
    }

    /**
     * Creates a plan that aborts only the work prepared by this execution, for a branch that is not yet in any branch
     * list. A duplicated request may run twice concurrently, and the other execution can prepare the branch as soon as
     * this one has released the gid. That prepared transaction belongs to the other execution and may be committed.
     */
    public static PhaseTwoPlan withdrawal(@Nullable String remembered) {
        return new PhaseTwoPlan(Order.ABORT, remembered, true);
    }

    /** Returns the first step. */
    public Step start() {
        if (remembered != null && once) {
            return new Step.Perform(new BranchAction.RollBackPrepared(), remembered);
        }
        if (remembered != null && order == Order.COMMIT) {
            unseen = true;
            return new Step.Perform(new BranchAction.CommitPrepared(), remembered);
        }
        return look();
    }

    private Step look() {
        looks++;
        return looks > MAX_MOVES ? BUSY : new Step.FindPrepared();
    }

    /** Continues with the gid of the prepared transaction, or null if there is none. */
    public Step found(@Nullable String gid) {
        return gid == null ? new Step.FindFence() : follow(new Prepared(), gid);
    }

    /** Continues after finding a prepared transaction of {@code owner}, which the role {@code self} may not finish. */
    public Step foundForeign(String owner, String self) {
        return follow(new BranchEvidence.Foreign(owner, self), "");
    }

    /** Continues with the kind of the visible fence row, or null if there is none. */
    public Step fenced(@Nullable FenceKind kind) {
        return follow(kind == null ? new Nothing() : new Fenced(kind), "");
    }

    private Step follow(BranchEvidence evidence, String gid) {
        BranchAction move = BranchMachine.next(order, evidence);
        if (withdrawn && move instanceof BranchAction.RollBackPrepared) {
            return new Step.Answered(BranchAction.Answer.abort(AbortResult.DONE, "another execution has it"));
        }
        if (move instanceof BranchAction.Answer answer) {
            return new Step.Answered(answer);
        }
        if (move instanceof BranchAction.AskAgain again) {
            return new Step.Busy(again.detail());
        }
        if (move instanceof BranchAction.CommitPrepared
                || move instanceof BranchAction.RollBackPrepared
                || move instanceof BranchAction.LeaveTombstone) {
            return new Step.Perform(move, gid);
        }
        throw new IllegalStateException("no such move: " + move);
    }

    /** Continues with the result of the action. */
    public Step performed(Effect effect) {
        if (once && effect != Effect.BUSY) {
            withdrawn = true;
        }
        if (unseen) {
            unseen = false;
            return effect == Effect.DONE
                    ? new Step.Answered(BranchAction.Answer.commit(CommitResult.DONE, null))
                    : look();
        }
        return effect == Effect.BUSY ? BUSY : look();
    }
}
