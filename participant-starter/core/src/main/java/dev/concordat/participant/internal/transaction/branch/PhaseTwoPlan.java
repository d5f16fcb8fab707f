package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.participant.internal.transaction.branch.BranchEvidence.Absent;
import dev.concordat.participant.internal.transaction.branch.BranchEvidence.Fenced;
import dev.concordat.participant.internal.transaction.branch.BranchEvidence.Prepared;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.WireName;
import org.jspecify.annotations.Nullable;

/**
 * Plans the execution of one order for one branch: read the evidence, act as {@link BranchStateMachine} directs, and read
 * again until there is a result. Each method takes the result of a step and returns the next step. Pure apart from its
 * own fields; not thread-safe.
 */
public final class PhaseTwoPlan<R extends WireName> {

    private static final int MAX_READS = 4;
    private static final String STILL_ACTIVE = "the branch is still active";

    /** The next step for the runner to execute. */
    public sealed interface Step<R extends WireName> {

        /** Query the branch's prepared transaction, then call {@link PhaseTwoPlan#onPreparedLookup}. */
        record FindPrepared<R extends WireName>() implements Step<R> {}

        /**
         * Query the visible fence row, then call {@link PhaseTwoPlan#onFenceLookup}. This step follows the query for the
         * prepared transaction, so it detects a branch that commits in between.
         */
        record FindFence<R extends WireName>() implements Step<R> {}

        /**
         * Execute this action, then call {@link PhaseTwoPlan#onPerformed}.
         *
         * @param gid name of the prepared transaction; empty for a tombstone
         */
        record Perform<R extends WireName>(BranchAction<R> action, String gid) implements Step<R> {}

        /** Final step: return this result. */
        record Done<R extends WireName>(BranchAction.Result<R> result) implements Step<R> {}

        /** Final step: no action is possible now, and the order must be retried. */
        record Busy<R extends WireName>(String reason) implements Step<R> {}
    }

    /** The result of executing an action. */
    public enum Effect {
        /** The action succeeded. */
        DONE,
        /** Another session acted first; the evidence shows the resulting state. */
        LOST_RACE,
        /** Another session is currently working on the branch. */
        BUSY
    }

    private final OrderType<R> type;
    private final @Nullable String cachedGid;
    private final boolean withdrawal;
    private boolean lookupSkipped;
    private boolean withdrawn;
    private int reads;

    /** Creates a plan. {@code cachedGid} is the cached gid, if any, which saves the lookup before a commit. */
    public PhaseTwoPlan(OrderType<R> type, @Nullable String cachedGid) {
        this(type, cachedGid, false);
    }

    private PhaseTwoPlan(OrderType<R> type, @Nullable String cachedGid, boolean withdrawal) {
        this.type = type;
        this.cachedGid = cachedGid;
        this.withdrawal = withdrawal;
    }

    /**
     * Creates a plan that aborts only the work prepared by this execution, for a branch that is not yet in any branch
     * list. A duplicated request may run twice concurrently, and the other execution can prepare the branch as soon as
     * this one has released the gid. That prepared transaction belongs to the other execution and may be committed.
     */
    public static PhaseTwoPlan<AbortResult> withdrawal(@Nullable String cachedGid) {
        return new PhaseTwoPlan<>(OrderType.ABORT, cachedGid, true);
    }

    public OrderType<R> type() {
        return type;
    }

    /** Returns the first step. */
    public Step<R> start() {
        if (cachedGid != null && withdrawal) {
            return new Step.Perform<>(new BranchAction.RollBackPrepared<>(), cachedGid);
        }
        if (cachedGid != null && type.order() == Order.COMMIT) {
            lookupSkipped = true;
            return new Step.Perform<>(new BranchAction.CommitPrepared<>(), cachedGid);
        }
        return readEvidence();
    }

    private Step<R> readEvidence() {
        reads++;
        return reads > MAX_READS ? new Step.Busy<>(STILL_ACTIVE) : new Step.FindPrepared<>();
    }

    /** Continues with the gid of the prepared transaction, or null if there is none. */
    public Step<R> onPreparedLookup(@Nullable String gid) {
        return gid == null ? new Step.FindFence<>() : nextStep(new Prepared(), gid);
    }

    /** Continues after finding a prepared transaction of {@code owner}, which the role {@code currentRole} may not finish. */
    public Step<R> onForeignOwner(String owner, String currentRole) {
        return nextStep(new BranchEvidence.Foreign(owner, currentRole), "");
    }

    /** Continues with the kind of the visible fence row, or null if there is none. */
    public Step<R> onFenceLookup(@Nullable FenceKind kind) {
        return nextStep(kind == null ? new Absent() : new Fenced(kind), "");
    }

    private Step<R> nextStep(BranchEvidence evidence, String gid) {
        BranchAction<R> action = BranchStateMachine.next(type, evidence);
        if (withdrawn && action instanceof BranchAction.RollBackPrepared) {
            return new Step.Done<>(new BranchAction.Result<>(type.success(), "another execution has it"));
        }
        if (action instanceof BranchAction.Result<R> result) {
            return new Step.Done<>(result);
        }
        if (action instanceof BranchAction.Retry<R> retry) {
            return new Step.Busy<>(retry.detail());
        }
        return new Step.Perform<>(action, gid);
    }

    /** Continues with the result of the action. */
    public Step<R> onPerformed(Effect effect) {
        if (withdrawal && effect != Effect.BUSY) {
            withdrawn = true;
        }
        if (lookupSkipped) {
            lookupSkipped = false;
            return effect == Effect.DONE
                    ? new Step.Done<>(new BranchAction.Result<>(type.success(), null))
                    : readEvidence();
        }
        return effect == Effect.BUSY ? new Step.Busy<>(STILL_ACTIVE) : readEvidence();
    }
}
