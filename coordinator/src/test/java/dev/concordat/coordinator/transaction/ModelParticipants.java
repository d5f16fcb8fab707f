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
    public enum Real {
        IDLE,
        PREPARED,
        READ_ONLY,
        COMMITTED,
        ABORTED,
        /** The branch was prepared and its database lost it, so its outcome cannot be proved. */
        LOST
    }

    private final Map<TransactionId, Map<BranchId, Real>> branches = new TreeMap<>();

    public Real real(TransactionId id, BranchId branch) {
        return of(id).getOrDefault(branch, Real.IDLE);
    }

    public Map<BranchId, Real> of(TransactionId id) {
        return branches.computeIfAbsent(id, ignored -> new TreeMap<>());
    }

    public Map<TransactionId, Map<BranchId, Real>> all() {
        return branches;
    }

    public void become(TransactionId id, BranchId branch, Real real) {
        of(id).put(branch, real);
    }

    /** Does the branch's work if it has not been done yet, and returns the vote. */
    Vote vote(TransactionId id, BranchId branch, SplittableRandom random) {
        if (real(id, branch) == Real.IDLE) {
            int luck = random.nextInt(20);
            become(id, branch, luck < 16 ? Real.PREPARED : luck < 19 ? Real.READ_ONLY : Real.ABORTED);
        }
        return switch (real(id, branch)) {
            case READ_ONLY -> Vote.READ_ONLY;
            case ABORTED -> Vote.REFUSED;
            case IDLE, PREPARED, COMMITTED, LOST -> Vote.PREPARED;
        };
    }

    /** Receives a decision, which may be a duplicate or late. */
    void carryOut(Delivery delivery) {
        Real real = real(delivery.transaction(), delivery.branch());
        boolean commit = delivery.decision() == Decision.COMMIT;
        Real wanted = commit ? Real.COMMITTED : Real.ABORTED;
        boolean possible =
                switch (real) {
                    case PREPARED -> true;
                    case COMMITTED, ABORTED -> real == wanted;
                    case IDLE -> !commit;
                    case READ_ONLY, LOST -> !commit;
                };
        Oracle.require(possible, "S1: " + delivery + " reached a branch that is " + real);
        if (real != Real.READ_ONLY) {
            become(delivery.transaction(), delivery.branch(), wanted);
        }
    }

    /** Receives the result of an inquiry. A branch that is no longer in doubt ignores it. */
    void learn(TransactionId id, BranchId branch, Outcome outcome) {
        if (real(id, branch) == Real.PREPARED && outcome != Outcome.PENDING) {
            become(id, branch, outcome == Outcome.COMMIT ? Real.COMMITTED : Real.ABORTED);
        }
    }
}
