package dev.concordat.participant.internal.context;

import dev.concordat.protocol.BranchId;
import java.util.List;
import java.util.Optional;

/** The saga that a scope belongs to. */
public interface SagaContext {

    /** Enlists a step whose work is about to begin. Throws {@code BranchRefusedException} unless the coordinators confirm it. */
    void enlistStep(BranchId step);

    /** Makes the cancels wait for the rollback of a branch that holds locks. A failure makes the saga rollback-only. */
    void guard(BranchId branch);

    /** Makes the saga rollback-only if a call without a complete response has begun a try. Call it when the scope's work has ended. */
    void checkLostCalls();

    /** Makes the initiator leave the saga open when its method returns, instead of committing it. */
    void requestSuspension();

    boolean isSuspensionRequested();

    /** Whether this scope has resumed the saga for a method whose body has not started. A failure then leaves the saga suspended. */
    boolean isBeforeBody();

    void setBeforeBody(boolean before);

    /** Returns the prefix that keeps this request's ids apart from those of earlier ones; empty unless it has resumed the saga. */
    Optional<BranchId> resumptionPrefix();

    /** Returns what the requests before a resumption have enlisted. */
    EarlierBranches earlierBranches();

    /**
     * The branches of a resumed saga's earlier requests.
     *
     * @param listed the ids of those that a commit includes
     * @param hasLeftOut whether failed calls have left others
     */
    record EarlierBranches(List<String> listed, boolean hasLeftOut) {

        public static final EarlierBranches NONE = new EarlierBranches(List.of(), false);
    }
}
