package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One participant's local work in a global transaction.
 *
 * @param spec identifies the branch and holds its vote, which never changes once given
 * @param state the current state
 * @param delivery the status of delivering the decision to this branch
 * @param resolution present exactly when {@code state} is {@link BranchState#RESOLVED}
 */
public record Branch(
        BranchSpec spec,
        BranchState state,
        DeliveryRecord delivery,
        @Nullable Resolution resolution) {

    public Branch {
        if ((resolution != null) != (state == BranchState.RESOLVED)) {
            throw new IllegalArgumentException("a branch has a resolution exactly when an operator resolved it");
        }
    }

    static Branch enlisted(BranchSpec spec) {
        return new Branch(spec, stateAfter(spec.vote()), DeliveryRecord.NONE, null);
    }

    private static BranchState stateAfter(@Nullable Vote vote) {
        if (vote == null) {
            return BranchState.ENLISTED;
        }
        return switch (vote) {
            case PREPARED -> BranchState.PREPARED;
            case READ_ONLY -> BranchState.READ_ONLY;
            case REFUSED -> BranchState.ABORTED;
        };
    }

    public BranchId id() {
        return spec.branch();
    }

    public ParticipantName participant() {
        return spec.participant();
    }

    public @Nullable String callback() {
        return spec.callback();
    }

    /** Returns the instance that holds the branch open and alone can prepare it, or null if any instance can. */
    public @Nullable String instance() {
        return spec.instance();
    }

    public @Nullable Vote vote() {
        return spec.vote();
    }

    public boolean isStep() {
        return spec.step();
    }

    /** Returns the order that this branch gets. A step without a vote belongs to a failed call, and is always cancelled. */
    public Decision orderAfter(Decision decision) {
        return isStep() && vote() == null ? Decision.ABORT : decision;
    }

    /** Whether this is a step that still has to be cancelled after the decision. */
    public boolean awaitsCancel(Decision decision) {
        return isStep() && isOpen() && orderAfter(decision) == Decision.ABORT;
    }

    /** Returns this branch merged with {@code other}, or null if the two contradict each other. A step stays a step. */
    @Nullable
    Branch merge(BranchSpec other) {
        boolean sameEndpoint =
                Objects.equals(callback(), other.callback()) && Objects.equals(instance(), other.instance());
        if (!participant().equals(other.participant()) || !sameEndpoint || (other.step() && !isStep())) {
            return null;
        }
        if (other.vote() == null || other.vote() == vote()) {
            return this;
        }
        return vote() == null ? enlisted(spec.withVote(other.vote())) : null;
    }

    /**
     * Returns the instance that must receive the decision first because it may still hold the local transaction open,
     * or null. This applies only to the abort of a branch without a vote: any instance can finish a branch that has
     * voted, and no instance can commit an unprepared one.
     */
    @Nullable
    String holder(Decision decision) {
        return decision == Decision.ABORT && vote() == null ? instance() : null;
    }

    /** Whether a decision, once there is one, still has to be delivered to this branch. */
    boolean awaitsDelivery() {
        return state == BranchState.ENLISTED || state == BranchState.PREPARED;
    }

    /** Whether this branch keeps the transaction from completing. */
    public boolean isOpen() {
        return awaitsDelivery() || state == BranchState.HAZARD;
    }

    Branch acknowledged(Decision decision, LogTime at) {
        BranchState finalState = orderAfter(decision) == Decision.COMMIT ? BranchState.COMMITTED : BranchState.ABORTED;
        return new Branch(spec, finalState, delivery.acknowledged(at), null);
    }

    Branch hazard(@Nullable String detail) {
        return new Branch(spec, BranchState.HAZARD, delivery.hazard(detail), null);
    }

    Branch failed(String error, LogTime nextAttemptAt) {
        return new Branch(spec, state, delivery.failed(error, nextAttemptAt), null);
    }

    /** Returns the form kept in a summary, without the delivery times. */
    Branch withoutTimes() {
        return new Branch(spec, state, new DeliveryRecord(delivery.attempts(), null, null, null), resolution);
    }

    Branch withoutVote() {
        BranchSpec unvoted = new BranchSpec(id(), participant(), callback(), null, instance(), isStep(), spec.name());
        return new Branch(unvoted, state, delivery, resolution);
    }

    Branch resetForRetry() {
        return new Branch(spec, stateAfter(vote()), delivery.dueNow(), null);
    }

    Branch dueNow() {
        return new Branch(spec, state, delivery.dueNow(), resolution);
    }

    Branch resolved(Resolution newResolution) {
        return new Branch(spec, BranchState.RESOLVED, delivery.dueNow(), newResolution);
    }
}
