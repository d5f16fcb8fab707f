package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.LastWriterWins;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.Overwrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.hibernate.StaleStateException;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.FlushEntityEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.event.spi.PreUpdateEvent;
import org.hibernate.event.spi.PreUpdateEventListener;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Fails a called service's update of an entity without a version if another transaction has changed the row since it was
 * read. A branch's write stays invisible until the global commit, so calls that do not overlap can read the same value.
 *
 * <p>The first update of an entity type in a flush checks all rows of that type that the flush updates. Deletes are not checked: most
 * do not depend on what was read, and a pre-delete listener makes Hibernate load every entity that it deletes.
 */
final class LostUpdateGuard implements PostLoadEventListener, FlushEntityEventListener, PreUpdateEventListener {

    private static final long serialVersionUID = 1L;

    private final transient RowLockSql locks;
    private final transient Map<EntityPersister, Optional<RowCheck>> checks = new ConcurrentHashMap<>();

    private LostUpdateGuard(RowLockSql locks) {
        this.locks = locks;
    }

    static void register(SessionFactoryImplementor factory) {
        EventListenerRegistry listeners = factory.getEventEngine().getListenerRegistry();
        if (Listeners.contains(listeners, EventType.PRE_UPDATE, LostUpdateGuard.class)) {
            return;
        }
        dialectOf(factory).ifPresent(dialect -> {
            LostUpdateGuard guard = new LostUpdateGuard(dialect.rowLocks());
            // Before the application's callbacks, which can send statements.
            listeners.prependListeners(EventType.POST_LOAD, guard);
            listeners.appendListeners(EventType.FLUSH_ENTITY, guard);
            listeners.appendListeners(EventType.PRE_UPDATE, guard);
        });
    }

    /** Hibernate names its dialects after their products, and an application's dialect extends one of them. */
    private static Optional<Dialect> dialectOf(SessionFactoryImplementor factory) {
        Dialects dialects = new Dialects();
        return Stream.<Class<?>>iterate(
                        factory.getJdbcServices().getDialect().getClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> dialects.forProduct(type.getSimpleName().replace("Dialect", "")).stream())
                .findFirst();
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        BranchScope scope = BranchScope.current().orElse(null);
        if (scope == null || !Overwrites.areRejectedIn(scope)) {
            return;
        }
        SharedSessionContractImplementor session = EventSessions.of(event);
        EntityEntry entry =
                session == null ? null : session.getPersistenceContextInternal().getEntry(event.getEntity());
        if (entry != null
                && entry.getPersister().isMutable()
                && !entry.getPersister().isVersioned()) {
            LoadedRow.recordLoad(entry, scope.statements().position());
        }
    }

    @Override
    public void onFlushEntity(FlushEntityEvent event) {
        LoadedRow row = LoadedRow.of(event.getEntityEntry());
        if (row != null) {
            row.setDirtyAttributes(event.getDirtyProperties());
        }
    }

    @Override
    public boolean onPreUpdate(PreUpdateEvent event) {
        SharedSessionContractImplementor session = EventSessions.of(event);
        LoadedRow row = session == null
                ? null
                : LoadedRow.of(session.getPersistenceContextInternal().getEntry(event.getEntity()));
        if (session == null || row == null) {
            return false;
        }
        BranchScope scope = BranchScope.current().orElse(null);
        if (scope != null
                && row.needsCheck()
                && Overwrites.areRejectedIn(scope)
                && LocalTransactions.currentBranch().isPresent()) {
            checks.computeIfAbsent(event.getPersister(), this::createCheck)
                    .ifPresent(check -> checkAll(check, event.getPersister(), session, scope));
        }
        row.markOwned();
        return false;
    }

    private Optional<RowCheck> createCheck(EntityPersister persister) {
        boolean unguarded = persister.getMappedClass().isAnnotationPresent(LastWriterWins.class)
                || persister.optimisticLockStyle().isAllOrDirty()
                || persister.getIdentifierTableDetails().getTableName().startsWith("(");
        return unguarded ? Optional.empty() : Optional.of(new RowCheck(persister, new RowSql(persister, locks)));
    }

    private static void checkAll(
            RowCheck check, EntityPersister persister, SharedSessionContractImplementor session, BranchScope scope) {
        List<LoadedRow> rows = new ArrayList<>();
        for (Map.Entry<Object, EntityEntry> each :
                session.getPersistenceContextInternal().reentrantSafeEntityEntries()) {
            LoadedRow row = persister.equals(each.getValue().getPersister()) ? LoadedRow.of(each.getValue()) : null;
            if (row != null && row.needsCheck()) {
                rows.add(row);
            }
        }
        check.findConflict(rows, session, scope.statements().position()).ifPresent(row -> {
            throw conflict(persister.getEntityName(), row.id());
        });
        rows.forEach(LoadedRow::markOwned);
    }

    /**
     * JPA and Spring translate it like the conflict of a version. For the subclass that names an entity, Hibernate would load
     * that entity again after the rollback, which can fail and hide the conflict.
     */
    private static StaleStateException conflict(String entityName, Object id) {
        return new StaleStateException("Another transaction has changed " + entityName + " with id " + id
                + " since this call read it, so writing it would lose that update. Retry the global transaction, or"
                + " read the entity with @Lock(PESSIMISTIC_WRITE). To overwrite the change, annotate the method or"
                + " the entity with @LastWriterWins");
    }
}
