package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import org.hibernate.cache.internal.EnabledCaching;
import org.hibernate.cache.internal.NoCachingRegionFactory;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.spi.CacheInitiator;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.AutoFlushEventListener;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.event.spi.PreLoadEventListener;
import org.hibernate.service.spi.SessionFactoryServiceContributor;
import org.hibernate.service.spi.SessionFactoryServiceInitiatorContext;
import org.hibernate.service.spi.SessionFactoryServiceRegistryBuilder;
import org.jspecify.annotations.Nullable;

/** Installs {@link SnapshotAwareCache} in a session factory that has a cache. */
public final class SnapshotCacheContributor implements SessionFactoryServiceContributor {

    private static final String SERVICE = "META-INF/services/" + SessionFactoryServiceContributor.class.getName();

    @Override
    public void contribute(SessionFactoryServiceRegistryBuilder services) {
        services.addInitiator(new CacheInitiator() {
            @Override
            public CacheImplementor initiateService(SessionFactoryServiceInitiatorContext context) {
                return context.getServiceRegistry().getService(RegionFactory.class) instanceof NoCachingRegionFactory
                        ? super.initiateService(context)
                        : new SnapshotAwareCache(context.getSessionFactory());
            }
        });
    }

    /**
     * Returns a class loader in which Hibernate finds this service. A file in {@code META-INF/services} would apply
     * regardless of {@code concordat.enabled}.
     */
    static ClassLoader classLoader(@Nullable ClassLoader parent) {
        return new ClassLoader(parent) {
            @Override
            protected Enumeration<URL> findResources(String name) throws IOException {
                return name.equals(SERVICE)
                        ? SnapshotCacheContributor.class
                                .getClassLoader()
                                .getResources("META-INF/concordat/hibernate-services")
                        : Collections.emptyEnumeration();
            }
        };
    }

    /** Makes consistent reads fail in a factory that has a cache and was built without this service. */
    static void rejectReadsIfAbsent(SessionFactoryImplementor factory) {
        if (!(factory.getCache() instanceof EnabledCaching) || factory.getCache() instanceof SnapshotAwareCache) {
            return;
        }
        EventListenerRegistry listeners = factory.getEventEngine().getListenerRegistry();
        listeners.prependListeners(EventType.LOAD, (LoadEventListener) (event, type) -> rejectRead());
        listeners.prependListeners(EventType.PRE_LOAD, (PreLoadEventListener) event -> rejectRead());
        listeners.prependListeners(EventType.AUTO_FLUSH, (AutoFlushEventListener) event -> rejectRead());
    }

    private static void rejectRead() {
        SnapshotGuard.currentRead().ifPresent(scope -> {
            throw SnapshotGuard.reject(
                    scope,
                    "Hibernate's second-level cache cannot be bypassed for the snapshot. Declare the"
                            + " factory as a LocalContainerEntityManagerFactoryBean that Spring initializes");
        });
    }
}
