package dev.concordat.participant.internal.transaction.context;

import dev.concordat.protocol.BranchId;
import java.util.Optional;

/** The saga that a scope belongs to. */
public interface SagaContext extends ScopeExtension {

    /** Returns the scope's saga; empty for any other transaction. */
    static Optional<SagaContext> of(BranchScope scope) {
        return scope.extension(SagaContext.class);
    }

    /** Enlists a step whose work is about to begin. Throws {@code BranchRefusedException} unless the coordinators confirm it. */
    void enlistStep(BranchId step, String name);

    /** Makes the cancels wait for the rollback of a branch that holds locks. A failure makes the saga rollback-only. */
    void guard(BranchId branch);

    /** Returns the timeouts of the running methods that have joined this saga. */
    JoinedTimeouts joinedTimeouts();

    /** Makes the initiator leave the saga open when its method returns, instead of committing it. */
    void requestSuspension();

    boolean isSuspensionRequested();

    /** Whether this scope has resumed the saga for a method whose body has not started. A failure then leaves the saga suspended. */
    boolean isBeforeBody();

    void setBeforeBody(boolean before);

    /** Returns the prefix that keeps this request's ids apart from those of earlier ones; empty unless it has resumed the saga. */
    Optional<BranchId> resumptionPrefix();
}
