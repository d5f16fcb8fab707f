package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.support.PendingChanges;
import java.lang.reflect.Proxy;
import org.hibernate.cache.internal.EnabledCaching;
import org.hibernate.cache.spi.QueryResultsCache;
import org.hibernate.cache.spi.TimestampsCache;
import org.hibernate.cache.spi.access.CollectionDataAccess;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.cache.spi.access.NaturalIdDataAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.model.domain.NavigableRole;
import org.jspecify.annotations.Nullable;

/**
 * Hibernate's second-level and query caches, which neither serve nor store during a consistent read. A session's cache
 * mode would not do, because a query hint overrides it. They also keep undecided changes out, and serve nothing that such a change has outdated.
 */
@SuppressWarnings({"deprecation", "removal"}) // Hibernate's persisters get their caches through these methods.
final class SnapshotAwareCache extends EnabledCaching {

    private static final long serialVersionUID = 1L;

    /** The tables, regions and keys that {@link CacheLocks} holds. */
    final transient PendingChanges<Object> pending = new PendingChanges<>();

    SnapshotAwareCache(SessionFactoryImplementor factory) {
        super(factory);
    }

    @Override
    public @Nullable EntityDataAccess getEntityRegionAccess(NavigableRole role) {
        return guard(EntityDataAccess.class, super.getEntityRegionAccess(role));
    }

    @Override
    public @Nullable NaturalIdDataAccess getNaturalIdCacheRegionAccessStrategy(NavigableRole role) {
        return guard(NaturalIdDataAccess.class, super.getNaturalIdCacheRegionAccessStrategy(role));
    }

    @Override
    public @Nullable CollectionDataAccess getCollectionRegionAccess(NavigableRole role) {
        return guard(CollectionDataAccess.class, super.getCollectionRegionAccess(role));
    }

    @Override
    public @Nullable QueryResultsCache getQueryResultsCache(String region) {
        return guard(QueryResultsCache.class, super.getQueryResultsCache(region));
    }

    @Override
    public @Nullable TimestampsCache getTimestampsCache() {
        return guard(TimestampsCache.class, super.getTimestampsCache());
    }

    private <T> @Nullable T guard(Class<T> type, @Nullable T cache) {
        return cache == null
                ? null
                : type.cast(Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        new CacheAccessGuard(cache, getSessionFactory(), pending)));
    }
}
