package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Models the actual state of the branches. They are honest: they vote their true state, and once prepared they change
 * only when they receive a decision by delivery or inquiry (R8).
 */
public final class ModelParticipants {

    /** The actual state of a branch, independent of the coordinator's view. */
    public enum ActualState {
        IDLE,
        PREPARED,
        READ_ONLY,
        COMMITTED,
        ABORTED,
        /** The branch was prepared and its database lost it, so its outcome cannot be proved. */
        LOST
    }

    private final Map<TransactionId, Map<BranchId, ActualState>> branches = new TreeMap<>();

    public ActualState stateOf(TransactionId id, BranchId branch) {
        return of(id).getOrDefault(branch, ActualState.IDLE);
    }

    public Map<BranchId, ActualState> of(TransactionId id) {
        return branches.computeIfAbsent(id, ignored -> new TreeMap<>());
    }

    public Map<TransactionId, Map<BranchId, ActualState>> all() {
        return branches;
    }

    public void setState(TransactionId id, BranchId branch, ActualState actualState) {
        of(id).put(branch, actualState);
    }

    /** Does the branch's work if it has not been done yet, and returns the vote. */
    Vote vote(TransactionId id, BranchId branch, SplittableRandom random) {
        if (stateOf(id, branch) == ActualState.IDLE) {
            int luck = random.nextInt(20);
            setState(
                    id,
                    branch,
                    luck < 16 ? ActualState.PREPARED : luck < 19 ? ActualState.READ_ONLY : ActualState.ABORTED);
        }
        return switch (stateOf(id, branch)) {
            case READ_ONLY -> Vote.READ_ONLY;
            case ABORTED -> Vote.REFUSED;
            case IDLE, PREPARED, COMMITTED, LOST -> Vote.PREPARED;
        };
    }

    /** Receives a decision, which may be a duplicate or late. */
    void execute(Delivery delivery) {
        ActualState actualState = stateOf(delivery.transaction(), delivery.branch());
        boolean commit = delivery.decision() == Decision.COMMIT;
        ActualState filter = commit ? ActualState.COMMITTED : ActualState.ABORTED;
        boolean possible = switch (actualState) {
            case PREPARED -> true;
            case COMMITTED, ABORTED -> actualState == filter;
            case IDLE -> !commit;
            case READ_ONLY, LOST -> !commit;
        };
        Oracle.require(possible, "S1: " + delivery + " reached a branch that is " + actualState);
        if (actualState != ActualState.READ_ONLY) {
            setState(delivery.transaction(), delivery.branch(), filter);
        }
    }

    /** Receives the result of an inquiry. A branch that is no longer in doubt ignores it. */
    void applyOutcome(TransactionId id, BranchId branch, Outcome outcome) {
        if (stateOf(id, branch) == ActualState.PREPARED && outcome != Outcome.PENDING) {
            setState(id, branch, outcome == Outcome.COMMIT ? ActualState.COMMITTED : ActualState.ABORTED);
        }
    }
}
