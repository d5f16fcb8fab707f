package dev.concordat.participant.hibernate;

import dev.concordat.participant.internal.adapter.hibernate.CacheListener;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;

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
        CacheListener.register(sessionFactory);
    }

    /** Does nothing. Hibernate 6 has no default implementation. */
    @Override
    public void disintegrate(SessionFactoryImplementor sessionFactory, SessionFactoryServiceRegistry serviceRegistry) {}
}
