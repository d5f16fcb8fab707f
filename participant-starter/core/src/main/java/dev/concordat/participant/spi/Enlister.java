package dev.concordat.participant.spi;

import java.util.Optional;

/** Begins branches of a {@link ParticipantResource}. The starter provides it as a bean. Thread-safe. */
@FunctionalInterface
public interface Enlister {

    /**
     * Begins a branch in the current thread's global transaction.
     *
     * @param resource the resource that will finish the branch, which must be a bean
     * @param operation names the work. If it fails, the transaction can commit only after a successful retry under the same
     *     name, or under {@code @ToleratesRollback}
     * @return empty if there is no global transaction
     * @throws dev.concordat.participant.BranchRefusedException if no work may join the transaction now
     */
    Optional<Enlistment> enlist(ParticipantResource resource, String operation);
}
