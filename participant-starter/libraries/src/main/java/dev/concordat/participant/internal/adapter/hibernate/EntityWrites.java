package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.LastWriterWins;
import dev.concordat.participant.internal.jdbc.connection.EnlistingConnection;
import dev.concordat.participant.internal.jdbc.lostupdate.LibraryHints;
import dev.concordat.participant.internal.jdbc.lostupdate.LostUpdateException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import java.io.Serializable;
import java.util.function.Consumer;
import org.hibernate.LockMode;
import org.hibernate.StaleStateException;
import org.hibernate.engine.jdbc.spi.SqlExceptionHelper;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.FlushEntityEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.event.spi.PreUpdateEvent;
import org.hibernate.event.spi.PreUpdateEventListener;
import org.hibernate.exception.spi.SQLExceptionConverter;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.persister.entity.UnionSubclassEntityPersister;

/** Gives the JDBC layer's guard against lost updates what only Hibernate knows about the entities that it writes. */
final class EntityWrites implements PostLoadEventListener, FlushEntityEventListener, PreUpdateEventListener {

    private static final long serialVersionUID = 1L;

    private EntityWrites() {}

    static void register(SessionFactoryImplementor factory) {
        EventListenerRegistry listeners = factory.getEventEngine().getListenerRegistry();
        if (Listeners.contains(listeners, EventType.PRE_UPDATE, EntityWrites.class)) {
            return;
        }
        EntityWrites listener = new EntityWrites();
        listeners.appendListeners(EventType.POST_LOAD, listener);
        // A pre-delete listener would make Hibernate load every entity that it deletes.
        listeners.appendListeners(EventType.FLUSH_ENTITY, listener);
        listeners.appendListeners(EventType.PRE_UPDATE, listener);
        SqlExceptionHelper exceptions = factory.getJdbcServices().getSqlExceptionHelper();
        exceptions.setSqlExceptionConverter(withOptimisticLockFailures(exceptions.getSqlExceptionConverter()));
    }

    /**
     * JPA and Spring translate this exception like the conflict of a version. For the subclass that names an entity, Hibernate would load
     * that entity again after the rollback, which can fail and hide the conflict.
     */
    private static SQLExceptionConverter withOptimisticLockFailures(SQLExceptionConverter others) {
        return (failure, message, sql) -> {
            if (failure instanceof LostUpdateException) {
                StaleStateException conflict = new StaleStateException(failure.getMessage());
                conflict.initCause(failure);
                throw conflict;
            }
            return others.convert(failure, message, sql);
        };
    }

    /** The first untraceable entity of a global transaction's work costs a round trip, unless it is never checked. */
    @Override
    public void onPostLoad(PostLoadEvent event) {
        EntityPersister persister = event.getPersister();
        boolean mayBeUntraceable = (persister.canReadFromCache() || isReadThroughUnion(persister))
                && (BranchScope.current().isPresent() || TccCalls.current().isPresent());
        SharedSessionContractImplementor session = mayBeUntraceable ? EventSessions.of(event) : null;
        EntityEntry entry =
                session == null ? null : session.getPersistenceContextInternal().getEntry(event.getEntity());
        if (session != null
                && entry != null
                && isUntraceable(entry)
                && persister.isMutable()
                && isGuarded(persister)
                && LibraryHints.requestBaseline()) {
            session.doWork(connection -> {
                if (connection.isWrapperFor(EnlistingConnection.class)) {
                    connection.unwrap(EnlistingConnection.class).onCacheHit();
                }
            });
        }
    }

    /**
     * Whether the SQL of this transaction may not show the entity's values. It has no lock mode if it comes from the second-level cache, or
     * from an earlier transaction of its session.
     */
    private static boolean isUntraceable(EntityEntry entry) {
        return entry.getLockMode() == LockMode.NONE
                || (entry.getLockMode() == LockMode.READ && isReadThroughUnion(entry.getPersister()));
    }

    private static boolean isReadThroughUnion(EntityPersister persister) {
        return persister instanceof UnionSubclassEntityPersister;
    }

    @Override
    public void onFlushEntity(FlushEntityEvent event) {
        EntityEntry entry = event.getEntityEntry();
        if (event.getDirtyProperties() == null && entry.getStatus() != Status.DELETED) {
            return;
        }
        exemptIfUnguarded(entry.getPersister());
        if (isUntraceable(entry)) {
            forEachTable(entry.getPersister(), LibraryHints::addCachedTable);
        }
    }

    /** A stateless session does not flush. */
    @Override
    public boolean onPreUpdate(PreUpdateEvent event) {
        exemptIfUnguarded(event.getPersister());
        return false;
    }

    private static void exemptIfUnguarded(EntityPersister persister) {
        if (!isGuarded(persister)) {
            forEachTable(persister, LibraryHints::exempt);
        }
    }

    /** A version also protects the tables that do not have its column. */
    private static boolean isGuarded(EntityPersister persister) {
        return !persister.isVersioned()
                && !persister.optimisticLockStyle().isAllOrDirty()
                && !persister.getMappedClass().isAnnotationPresent(LastWriterWins.class);
    }

    private static void forEachTable(EntityPersister persister, Consumer<String> action) {
        for (Serializable table : persister.getPropertySpaces()) {
            action.accept(table.toString());
        }
    }
}
