package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.participant.internal.transaction.context.ScopeLocks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs, once a day per operation, that a transaction's first lock follows a read through JPA. It is no error, because
 * those entities may not be the ones that the lock protects. Thread-safe.
 */
final class StaleEntityWarning {

    private static final Logger LOG = LoggerFactory.getLogger(StaleEntityWarning.class);

    private final WarnOnce warned = new WarnOnce();

    void beforeLock(BranchScope scope, @Nullable String operation) {
        if (!ScopeLocks.isAnyHeld(scope)
                && PersistenceContexts.hasEntities()
                && warned.tryAcquire(String.valueOf(operation))) {
            LOG.warn(
                    "The persistence context has entities that were read before the lock, and JPA does not read them again."
                            + " Refresh those that you change, or use @Version, name={}",
                    operation);
        }
    }
}
