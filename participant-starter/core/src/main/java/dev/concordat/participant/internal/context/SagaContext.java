package dev.concordat.participant.internal.context;

import dev.concordat.protocol.BranchId;

/** The saga that a scope belongs to. */
public interface SagaContext {

    /** Enlists a step whose work is about to begin. Throws {@code BranchRefusedException} unless the coordinators confirm it. */
    void enlistStep(BranchId step);

    /** Makes the cancels wait for the rollback of a branch that holds locks. A failure makes the saga rollback-only. */
    void guard(BranchId branch);

    /** Makes the initiator leave the saga open when its method returns, instead of committing it. */
    void requestSuspension();

    boolean isSuspensionRequested();
}
