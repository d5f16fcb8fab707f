package dev.concordat.participant.internal.initiator;

import jakarta.persistence.EntityManager;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * What JPA knows on this thread beyond single transactions, as in a web request (open-in-view). After an abort it would be
 * read as if it were stored, and written with the next change. Spring forgets it after a rollback of the local one.
 */
final class BoundEntities {

    private static final boolean PRESENT = ClassUtils.isPresent(
                    "org.springframework.orm.jpa.EntityManagerHolder", BoundEntities.class.getClassLoader())
            && ClassUtils.isPresent("jakarta.persistence.EntityManager", BoundEntities.class.getClassLoader());

    private BoundEntities() {}

    /** To be called when a transaction did not commit, or nobody knows. */
    static void forget() {
        if (PRESENT) {
            Jpa.forget();
        }
    }

    /** Loaded only where there is JPA. */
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
