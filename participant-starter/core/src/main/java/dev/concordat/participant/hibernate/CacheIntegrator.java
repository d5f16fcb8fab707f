package dev.concordat.participant.hibernate;

import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.integrator.spi.Integrator;

/** Prevents Hibernate's second-level cache from exposing the changes of a branch before its outcome is known. */
public final class CacheIntegrator implements Integrator {

    @Override
    public void integrate(
            Metadata metadata, BootstrapContext bootstrapContext, SessionFactoryImplementor sessionFactory) {
        register(sessionFactory);
    }

    /**
     * Adds the listeners to a session factory that has a second-level cache. The starter does this for beans; call it once for a
     * factory that is not a bean.
     */
    public static void register(SessionFactoryImplementor sessionFactory) {
        if (!sessionFactory.getSessionFactoryOptions().isSecondLevelCacheEnabled()) {
            return;
        }
        CacheListener listener = new CacheListener();
        EventListenerRegistry listeners = sessionFactory.getEventEngine().getListenerRegistry();
        listeners.appendListeners(EventType.POST_INSERT, listener);
        listeners.appendListeners(EventType.POST_UPDATE, listener);
        listeners.appendListeners(EventType.POST_DELETE, listener);
        listeners.appendListeners(EventType.POST_COLLECTION_RECREATE, listener);
        listeners.appendListeners(EventType.POST_COLLECTION_UPDATE, listener);
        listeners.appendListeners(EventType.POST_COLLECTION_REMOVE, listener);
    }
}
