package dev.concordat.participant.internal.initiator;

import jakarta.persistence.EntityManager;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Clears JPA persistence contexts that are bound to the thread beyond one transaction, as with open-in-view. After an
 * abort, their entities would be read as if they were stored, and written with the next change. Spring does the same
 * after a local rollback.
 */
final class BoundEntities {

    private static final boolean PRESENT = ClassUtils.isPresent(
                    "org.springframework.orm.jpa.EntityManagerHolder", BoundEntities.class.getClassLoader())
            && ClassUtils.isPresent("jakarta.persistence.EntityManager", BoundEntities.class.getClassLoader());

    private BoundEntities() {}

    /** Call this when a transaction has aborted or its outcome is unknown. */
    static void forget() {
        if (PRESENT) {
            Jpa.forget();
        }
    }

    /** Loaded only if JPA is on the class path. */
    private static final class Jpa {

        static void forget() {
            for (Object bound :
                    TransactionSynchronizationManager.getResourceMap().values()) {
                if (bound instanceof EntityManagerHolder holder) {
                    forget(holder.getEntityManager());
                }
            }
        }

        private static void forget(@Nullable EntityManager entities) {
            if (entities != null && entities.isOpen()) {
                entities.clear();
            }
        }
    }
}
