package dev.concordat.participant.internal.adapter.hibernate;

import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.hibernate.LazyInitializationException;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistrationException;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.event.spi.InitializeCollectionEventListener;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * Rejects Hibernate's loads while a thread reads arguments or a result. A load before the method would precede its locks, and one
 * after it would miss its prepared writes; either would leave stale data in an open-in-view persistence context. Loaded only if Hibernate
 * is on the class path.
 */
public final class LazyLoads implements LoadEventListener, InitializeCollectionEventListener {

    private static final Logger LOG = LoggerFactory.getLogger(LazyLoads.class);

    /** The loads that were rejected on this thread; unset while they are allowed. */
    private static final ThreadLocal<@Nullable List<String>> REJECTED = new ThreadLocal<>();

    private LazyLoads() {}

    public static void register(EntityManagerFactory factory) {
        try {
            EventListenerRegistry listeners = factory.unwrap(SessionFactoryImplementor.class)
                    .getEventEngine()
                    .getListenerRegistry();
            listeners.prependListeners(EventType.LOAD, new LazyLoads());
            listeners.prependListeners(EventType.INIT_COLLECTION, new LazyLoads());
        } catch (EventListenerRegistrationException e) {
            LOG.debug("Another application context has registered the listeners for lazy loads", e);
        } catch (PersistenceException e) {
            LOG.debug("The EntityManagerFactory is not Hibernate's", e);
        }
    }

    /** Runs the work, and returns the first association that it tried to load, even if it caught the exception. */
    static Optional<String> forbid(Runnable work) {
        List<String> rejected = new ArrayList<>(0);
        REJECTED.set(rejected);
        try {
            work.run();
        } catch (RuntimeException e) {
            if (NestedExceptionUtils.getMostSpecificCause(e) instanceof LazyInitializationException) {
                rejected.add("an association of a detached entity");
            } else if (rejected.isEmpty()) {
                throw e;
            }
        } finally {
            REJECTED.remove();
        }
        return rejected.stream().findFirst();
    }

    @Override
    public void onLoad(LoadEvent event, LoadType type) {
        if (IMMEDIATE_LOAD.equals(type)) {
            rejectIfForbidden(event.getEntityClassName());
        }
    }

    @Override
    public void onInitializeCollection(InitializeCollectionEvent event) {
        rejectIfForbidden(event.getCollection().getRole());
    }

    private static void rejectIfForbidden(@Nullable String association) {
        List<String> rejected = REJECTED.get();
        if (rejected != null) {
            rejected.add(String.valueOf(association));
            throw new LazyInitializationException(association + " is not loaded");
        }
    }
}
