package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.support.PendingChanges;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.StatelessSession;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Holds the second-level cache locks of one branch. They are released when the outcome arrives or the local transaction
 * fails, after which reads populate the cache again.
 */
final class CacheLocks implements TransactionSynchronization {

    private final SessionFactoryImplementor factory;
    private final Map<Entry, @Nullable SoftLock> locked = new LinkedHashMap<>();
    private final Set<String> spaces = new LinkedHashSet<>();
    private final Set<CachedDomainDataAccess> regions = new LinkedHashSet<>();
    private final PendingChanges<Object> pending;

    private record Entry(CachedDomainDataAccess cache, Object key) {}

    private CacheLocks(SessionFactoryImplementor factory) {
        this.factory = factory;
        this.pending = factory.getCache() instanceof SnapshotAwareCache cache ? cache.pending : new PendingChanges<>();
    }

    static boolean isInBranch() {
        return BranchScope.current().isPresent() && TransactionSynchronizationManager.isSynchronizationActive();
    }

    /** Returns the locks of the current thread's local transaction, creating them on first use. */
    static CacheLocks ofTransaction(SessionFactoryImplementor factory) {
        Key key = new Key(factory);
        if (TransactionSynchronizationManager.getResource(key) instanceof CacheLocks existing) {
            return existing;
        }
        CacheLocks locks = new CacheLocks(factory);
        TransactionSynchronizationManager.bindResource(key, locks);
        TransactionSynchronizationManager.registerSynchronization(new LocksSynchronization(key, locks));
        TransactionSynchronizationManager.registerSynchronization(locks);
        return locks;
    }

    private record Key(SessionFactoryImplementor factory) {}

    /** Unbinds the locks from the thread when the local transaction ends, regardless of when they are released. */
    private record LocksSynchronization(Key key, CacheLocks locks) implements TransactionSynchronization {
        @Override
        public void suspend() {
            TransactionSynchronizationManager.unbindResource(key);
        }

        @Override
        public void resume() {
            TransactionSynchronizationManager.bindResource(key, locks);
        }

        @Override
        public void afterCompletion(int status) {
            TransactionSynchronizationManager.unbindResourceIfPossible(key);
        }
    }

    synchronized void addQuerySpaces(Serializable[] querySpaces) {
        for (Serializable space : querySpaces) {
            spaces.add(space.toString());
            pending.add(space.toString(), this);
        }
    }

    synchronized void lock(SharedSessionContractImplementor session, CachedDomainDataAccess cache, Object key) {
        Entry entry = new Entry(cache, key);
        if (!locked.containsKey(entry)) {
            locked.put(entry, cache.lockItem(session, key, null));
            // Only the read-write strategy has real locks, and a bulk update removes them.
            pending.add(key, this);
        }
    }

    synchronized void lockRegion(CachedDomainDataAccess cache) {
        regions.add(cache);
        pending.add(cache.getRegion(), this);
    }

    @Override
    public void afterCommit() {
        release();
    }

    @Override
    public void afterCompletion(int status) {
        release();
    }

    private synchronized void release() {
        if (locked.isEmpty() && spaces.isEmpty() && regions.isEmpty()) {
            return;
        }
        try (StatelessSession session = factory.openStatelessSession()) {
            SharedSessionContractImplementor implementor = (SharedSessionContractImplementor) session;
            List<Entry> entries = new ArrayList<>(locked.keySet());
            for (Entry entry : entries) {
                entry.cache().unlockItem(implementor, entry.key(), locked.remove(entry));
                pending.remove(entry.key(), this);
            }
            // An instance that shares the cache may have stored the old rows again.
            regions.forEach(CachedDomainDataAccess::evictAll);
            regions.forEach(cache -> pending.remove(cache.getRegion(), this));
            regions.clear();
            if (factory.getSessionFactoryOptions().isQueryCacheEnabled()) {
                factory.getCache().getTimestampsCache().invalidate(spaces.toArray(String[]::new), implementor);
            }
            spaces.forEach(space -> pending.remove(space, this));
            spaces.clear();
        }
    }
}
