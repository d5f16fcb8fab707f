package dev.concordat.participant.internal.adapter.hibernate;

import java.util.ArrayList;
import java.util.List;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.AbstractCollectionEvent;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostCollectionRecreateEvent;
import org.hibernate.event.spi.PostCollectionRecreateEventListener;
import org.hibernate.event.spi.PostCollectionRemoveEvent;
import org.hibernate.event.spi.PostCollectionRemoveEventListener;
import org.hibernate.event.spi.PostCollectionUpdateEvent;
import org.hibernate.event.spi.PostCollectionUpdateEventListener;
import org.hibernate.event.spi.PostDeleteEvent;
import org.hibernate.event.spi.PostDeleteEventListener;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.event.spi.PostUpdateEvent;
import org.hibernate.event.spi.PostUpdateEventListener;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Keeps the cache entries that a branch changes locked until its outcome. Hibernate also locks them until the local
 * transaction ends, and would then store the new values. The additional lock prevents that.
 */
public final class CacheListener
        implements PostInsertEventListener,
                PostUpdateEventListener,
                PostDeleteEventListener,
                PostCollectionRecreateEventListener,
                PostCollectionUpdateEventListener,
                PostCollectionRemoveEventListener {

    private static final long serialVersionUID = 1L;

    /** Adds a listener to a session factory if it has a second-level cache. */
    public static void register(SessionFactoryImplementor sessionFactory) {
        SnapshotCacheContributor.rejectReadsIfAbsent(sessionFactory);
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

    @Override
    public void onPostInsert(PostInsertEvent event) {
        onChange(event, event.getPersister(), event.getId());
    }

    @Override
    public void onPostUpdate(PostUpdateEvent event) {
        onChange(event, event.getPersister(), event.getId());
    }

    @Override
    public void onPostDelete(PostDeleteEvent event) {
        onChange(event, event.getPersister(), event.getId());
    }

    @Override
    public boolean requiresPostCommitHandling(EntityPersister persister) {
        return false;
    }

    @Override
    public void onPostRecreateCollection(PostCollectionRecreateEvent event) {
        onChange(event);
    }

    @Override
    public void onPostUpdateCollection(PostCollectionUpdateEvent event) {
        onChange(event);
    }

    @Override
    public void onPostRemoveCollection(PostCollectionRemoveEvent event) {
        onChange(event);
    }

    private static void onChange(Object event, EntityPersister persister, Object id) {
        SharedSessionContractImplementor session = CacheLocks.isInBranch() ? EventSessions.of(event) : null;
        if (session == null) {
            return;
        }
        CacheLocks locks = CacheLocks.ofTransaction(session.getFactory());
        locks.addQuerySpaces(persister.getQuerySpaces());
        EntityDataAccess cache = persister.getCacheAccessStrategy();
        if (persister.canWriteToCache() && cache != null) {
            locks.lock(
                    session,
                    cache,
                    cache.generateCacheKey(id, persister, session.getFactory(), session.getTenantIdentifier()));
        }
    }

    private static void onChange(AbstractCollectionEvent event) {
        // The collection events of a stateless session have no session.
        SharedSessionContractImplementor session = CacheLocks.isInBranch() ? EventSessions.of(event) : null;
        Object id = event.getAffectedOwnerIdOrNull();
        if (session == null || id == null) {
            return;
        }
        CacheLocks locks = CacheLocks.ofTransaction(session.getFactory());
        for (CollectionPersister persister : persisters(event, session)) {
            locks.addQuerySpaces(persister.getCollectionSpaces());
            CollectionDataAccess cache = persister.getCacheAccessStrategy();
            if (persister.hasCache() && cache != null) {
                locks.lock(
                        session,
                        cache,
                        cache.generateCacheKey(id, persister, session.getFactory(), session.getTenantIdentifier()));
            }
        }
    }

    /**
     * Finds the persister of the changed collection, which the events of Hibernate 7.2 (Spring Boot 4.0) do not expose. A removed
     * collection has lost its persister, so all collections of its owner count as changed.
     */
    private static List<CollectionPersister> persisters(
            AbstractCollectionEvent event, SharedSessionContractImplementor session) {
        PersistentCollection<?> collection = event.getCollection();
        CollectionEntry entry = collection == null
                ? null
                : session.getPersistenceContextInternal().getCollectionEntry(collection);
        CollectionPersister loaded = entry == null ? null : entry.getLoadedPersister();
        if (loaded != null && !(event instanceof PostCollectionRemoveEvent)) {
            return List.of(loaded);
        }
        List<CollectionPersister> ownerCollections = new ArrayList<>();
        session.getFactory().getMappingMetamodel().forEachCollectionDescriptor(persister -> {
            if (persister.getOwnerEntityPersister().isSubclassEntityName(event.getAffectedOwnerEntityName())) {
                ownerCollections.add(persister);
            }
        });
        return List.copyOf(ownerCollections);
    }
}
