package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.dialect.PoolInternals;
import dev.concordat.participant.internal.jdbc.dialect.PoolMember;
import dev.concordat.participant.internal.jdbc.pool.ApplicationPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Inspects the DataSources behind a DataSource: the targets of wrappers and of routing DataSources. */
public final class DataSourceChain {

    private DataSourceChain() {}

    /**
     * Returns whether all its connections already enlist in global transactions or reject them, as far as that can be
     * determined without opening one.
     */
    public static boolean enlists(@Nullable DataSource dataSource) {
        if (dataSource == null) {
            return false;
        }
        // A scoped proxy has its target's class, whose getters lead past the starter's wrapper.
        if (TypedDataSource.isWrapper(dataSource)
                || (dataSource instanceof ScopedObject && isWrapperFor(dataSource, EnlistingDataSource.class))) {
            return true;
        }
        if (dataSource instanceof DelegatingDataSource wrapper) {
            return enlists(wrapper.getTargetDataSource());
        }
        if (dataSource instanceof AbstractRoutingDataSource routing) {
            Map<Object, DataSource> targets = targets(routing);
            return !targets.isEmpty() && targets.values().stream().allMatch(DataSourceChain::enlists);
        }
        return isWrapperFor(dataSource, RoutedSources.Router.class)
                || isWrapperFor(dataSource, EnlistingDataSource.class);
    }

    /**
     * Returns the innermost DataSources by display name: the bean name, followed by the lookup key for the target of a
     * routing DataSource.
     */
    static Map<String, DataSource> leaves(String name, DataSource dataSource) {
        Map<String, DataSource> leaves = new LinkedHashMap<>();
        collect(name, dataSource, leaves, Collections.newSetFromMap(new IdentityHashMap<>()));
        return leaves;
    }

    private static void collect(
            String name, @Nullable DataSource dataSource, Map<String, DataSource> leaves, Set<DataSource> seen) {
        if (dataSource == null || !seen.add(dataSource)) {
            return;
        }
        if (TypedDataSource.untyped(dataSource) instanceof DelegatingDataSource wrapper) {
            collect(name, wrapper.getTargetDataSource(), leaves, seen);
        } else if (dataSource instanceof AbstractRoutingDataSource routing) {
            targets(routing).forEach((key, target) -> collect(name + "[" + key + "]", target, leaves, seen));
        } else if (proxyTarget(dataSource) instanceof DataSource target) {
            collect(name, target, leaves, seen);
        } else {
            leaves.put(name, dataSource);
        }
    }

    /** Through a logging proxy, only some pools can be found by unwrapping. A subclass may use another target. */
    private static @Nullable Object proxyTarget(DataSource dataSource) {
        return PoolMember.PROXY_DATA_SOURCE.belongsTo(dataSource)
                        && dataSource.getClass().getName().matches("(com.p6spy|net.ttddyy).*")
                ? PoolMember.PROXY_DATA_SOURCE.get(dataSource)
                : null;
    }

    private static Map<Object, DataSource> targets(AbstractRoutingDataSource routing) {
        Map<Object, DataSource> targets = new LinkedHashMap<>(routing.getResolvedDataSources());
        DataSource defaultTarget = routing.getResolvedDefaultDataSource();
        if (defaultTarget != null) {
            targets.putIfAbsent("default", defaultTarget);
        }
        return targets;
    }

    /** Whether a class that may change a session, unobserved, lies between this DataSource and a pool. */
    static boolean hasCustomWrapper(DataSource dataSource) {
        return anyUnobserved(
                dataSource, link -> !PoolInternals.isPlainPool(link) && !PoolInternals.isFromSpringOrDriver(link));
    }

    /** Like {@link #hasCustomWrapper}, for an aspect. */
    static boolean hasAspect(DataSource dataSource) {
        return anyUnobserved(dataSource, PoolInternals::isAdvised);
    }

    private static boolean anyUnobserved(@Nullable DataSource dataSource, Predicate<DataSource> test) {
        if (dataSource == null || enlists(dataSource)) {
            return false;
        }
        if (test.test(dataSource)) {
            return true;
        }
        if (dataSource instanceof AbstractRoutingDataSource routing) {
            return targets(routing).values().stream().anyMatch(target -> anyUnobserved(target, test));
        }
        return anyUnobserved(
                dataSource instanceof DelegatingDataSource wrapper
                        ? wrapper.getTargetDataSource()
                        : (DataSource) proxyTarget(dataSource),
                test);
    }

    /** Whether it chooses among several targets. */
    public static boolean isRouting(DataSource dataSource) {
        return dataSource instanceof AbstractRoutingDataSource
                || (dataSource instanceof DelegatingDataSource wrapper
                        && wrapper.getTargetDataSource() != null
                        && isRouting(wrapper.getTargetDataSource()));
    }

    /** Returns the supported pool that a DataSource wraps, or else its only leaf, or else the DataSource itself. */
    static DataSource unwrapPool(DataSource dataSource) {
        Collection<DataSource> leaves = leaves("", dataSource).values();
        DataSource inner = leaves.size() == 1 ? leaves.iterator().next() : dataSource;
        return ApplicationPool.of(inner).map(ApplicationPool::pool).orElse(inner);
    }

    /** Returns a view for inspecting the database, which does not start a supported pool. */
    static DataSource withoutPool(DataSource dataSource) {
        return ApplicationPool.of(dataSource)
                .<DataSource>map(pool -> new DelegatingDataSource(dataSource) {
                    @Override
                    public Connection getConnection() throws SQLException {
                        return pool.login().connector().get();
                    }
                })
                .orElse(dataSource);
    }

    /** Some wrappers throw instead of returning false. */
    static boolean isWrapperFor(DataSource dataSource, Class<?> type) {
        try {
            return dataSource.isWrapperFor(type);
        } catch (SQLException | RuntimeException unknown) {
            return false;
        }
    }
}
