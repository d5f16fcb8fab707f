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
public final class PersistenceContextCleaner {

    private static final boolean JPA_PRESENT = ClassUtils.isPresent(
                    "org.springframework.orm.jpa.EntityManagerHolder", PersistenceContextCleaner.class.getClassLoader())
            && ClassUtils.isPresent(
                    "jakarta.persistence.EntityManager", PersistenceContextCleaner.class.getClassLoader());

    private PersistenceContextCleaner() {}

    /** Call this when a transaction has aborted or its outcome is unknown. */
    public static void clear() {
        if (JPA_PRESENT) {
            Jpa.clear();
        }
    }

    /** Loaded only if JPA is on the class path. */
    private static final class Jpa {

        static void clear() {
            for (Object resource :
                    TransactionSynchronizationManager.getResourceMap().values()) {
                if (resource instanceof EntityManagerHolder holder) {
                    clear(holder.getEntityManager());
                }
            }
        }

        private static void clear(@Nullable EntityManager entityManager) {
            if (entityManager != null && entityManager.isOpen()) {
                entityManager.clear();
            }
        }
    }
}
