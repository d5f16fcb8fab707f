package dev.concordat.participant.internal.adapter.mybatis;

import dev.concordat.participant.internal.jdbc.lostupdate.LibraryHints;
import dev.concordat.participant.internal.support.PendingChanges;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.CacheNamespaceRef;
import org.apache.ibatis.cache.Cache;
import org.apache.ibatis.cache.CacheKey;
import org.apache.ibatis.cache.TransactionalCacheManager;
import org.apache.ibatis.executor.CachingExecutor;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Plugin;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps MyBatis' second-level and session caches from serving or storing during a consistent read, and the
 * second-level caches from holding rows whose outcome is open. It replaces each executor's access
 * to the second-level caches, because nested selects bypass all plugins.
 */
public final class MyBatisCacheBypass implements BeanPostProcessor {

    private static final Logger LOG = LoggerFactory.getLogger(MyBatisCacheBypass.class);

    /** The superclass of mybatis-spring's {@code MapperFactoryBean}, and of DAOs. */
    private static final String DAO_SUPPORT = "org.mybatis.spring.support.SqlSessionDaoSupport";

    private final Set<Configuration> configurations = ConcurrentHashMap.newKeySet();

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // A mock has no configuration.
        Configuration configuration = configurationOf(bean, name);
        if (configuration != null) {
            install(configuration);
        }
        return Proxy.isProxyClass(bean.getClass()) ? guardUnknownMapper(bean) : bean;
    }

    private static @Nullable Configuration configurationOf(Object bean, String name) {
        try {
            Object source =
                    isDao(bean.getClass()) ? new BeanWrapperImpl(bean).getPropertyValue("sqlSessionFactory") : bean;
            if (source instanceof SqlSessionFactory factory) {
                return factory.getConfiguration();
            }
            return source instanceof SqlSession session ? session.getConfiguration() : null;
        } catch (RuntimeException e) {
            // A template that routes between factories may have none outside a request.
            LOG.debug("Could not get the MyBatis configuration of a bean, bean={}", name, e);
            return null;
        }
    }

    private static boolean isDao(@Nullable Class<?> type) {
        return type != null && (type.getName().equals(DAO_SUPPORT) || isDao(type.getSuperclass()));
    }

    /** A mapper does not expose its configuration, so its cache can be bypassed only if another bean does. */
    private Object guardUnknownMapper(Object bean) {
        Class<?> mapper = Stream.of(bean.getClass().getInterfaces())
                .filter(type -> type.isAnnotationPresent(CacheNamespace.class)
                        || type.isAnnotationPresent(CacheNamespaceRef.class))
                .findFirst()
                .orElse(null);
        if (mapper == null || isKnown(mapper)) {
            return bean;
        }
        ProxyFactory proxy = new ProxyFactory(bean);
        proxy.addAdvice((MethodBeforeAdvice) (method, arguments, target) -> {
            BranchScope read = ReflectionUtils.isObjectMethod(method) || isKnown(mapper)
                    ? null
                    : SnapshotGuard.currentRead().orElse(null);
            if (read != null) {
                throw SnapshotGuard.reject(
                        read,
                        "the second-level cache of the mapper " + mapper.getName() + " cannot be bypassed."
                                + " Declare its SqlSessionFactory or SqlSessionTemplate as a bean");
            }
        });
        return proxy.getProxy(bean.getClass().getClassLoader());
    }

    private boolean isKnown(Class<?> mapper) {
        return configurations.stream().anyMatch(configuration -> configuration.hasMapper(mapper));
    }

    private void install(Configuration configuration) {
        if (configurations.add(configuration)
                && configuration.getInterceptors().stream().noneMatch(Installer.class::isInstance)) {
            configuration.addInterceptor(new Installer(configuration, new PendingChanges<>()));
        }
    }

    private record Installer(Configuration configuration, PendingChanges<Cache> pending) implements Interceptor {

        @Override
        public Object plugin(Object target) {
            if (!(target instanceof Executor)) {
                return target;
            }
            Object executor = target;
            while (Proxy.isProxyClass(executor.getClass())
                    && Proxy.getInvocationHandler(executor) instanceof Plugin plugin) {
                executor = Objects.requireNonNull(MyBatisMember.TARGET.get(plugin));
            }
            if (executor instanceof CachingExecutor) {
                MyBatisMember.CACHES.set(executor, new SharedCaches(pending));
            }
            return Plugin.wrap(
                    target, new SessionCache(executor instanceof CachingExecutor || !configuration.isCacheEnabled()));
        }

        @Override
        public Object intercept(Invocation invocation) throws Throwable {
            return invocation.proceed();
        }
    }

    /** One session's access to the second-level caches. MyBatis publishes its results at the local commit. */
    private static final class SharedCaches extends TransactionalCacheManager implements TransactionSynchronization {

        private final PendingChanges<Cache> pending;
        private final Set<Cache> changed = ConcurrentHashMap.newKeySet();

        SharedCaches(PendingChanges<Cache> pending) {
            this.pending = pending;
        }

        @Override
        public @Nullable Object getObject(Cache cache, CacheKey key) {
            return isBypassed(cache) ? null : super.getObject(cache, key);
        }

        @Override
        public void putObject(Cache cache, CacheKey key, Object value) {
            if (!isBypassed(cache) && !maySeeUndecidedWrites()) {
                super.putObject(cache, key, value);
            }
        }

        @Override
        public void clear(Cache cache) {
            super.clear(cache);
            ScopeCallbacks callbacks = ScopeCallbacks.current().orElse(null);
            if (callbacks != null && !ScopeCallbacks.isInLocalTransaction()) {
                // The statement joins the global transaction, although its session ends without waiting for that.
                if (changed.add(cache) && callbacks.addEviction(() -> afterCompletion(STATUS_UNKNOWN))) {
                    pending.add(cache, this);
                }
            } else if (BranchScope.current().isPresent()
                    && TransactionSynchronizationManager.isSynchronizationActive()) {
                changed.add(cache);
                pending.add(cache, this);
                TransactionSynchronizationManager.registerSynchronization(this);
            }
        }

        /** Runs after the branch's outcome, and removes what sessions that began before the change have published. */
        @Override
        public void afterCompletion(int status) {
            for (Cache cache : changed) {
                if (status != STATUS_ROLLED_BACK) {
                    cache.clear();
                }
                pending.remove(cache, this);
            }
        }

        private boolean isBypassed(Cache cache) {
            return SnapshotGuard.currentRead().isPresent() || pending.contains(cache);
        }

        /** Such writes may come from another namespace, from plain JDBC or from an earlier call of a conversation. */
        private static boolean maySeeUndecidedWrites() {
            boolean writable = TransactionSynchronizationManager.isActualTransactionActive()
                    && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
            return BranchScope.current()
                    .filter(scope -> writable || !scope.enlistments().isEmpty())
                    .isPresent();
        }
    }

    /** Clears the cache of one session whenever the session enters or leaves a read, and after a call back that may have written. */
    @Intercepts({
        @Signature(
                type = Executor.class,
                method = "query",
                args = {MappedStatement.class, Object.class, RowBounds.class, ResultHandler.class}),
        @Signature(
                type = Executor.class,
                method = "query",
                args = {
                    MappedStatement.class,
                    Object.class,
                    RowBounds.class,
                    ResultHandler.class,
                    CacheKey.class,
                    BoundSql.class
                }),
        @Signature(
                type = Executor.class,
                method = "queryCursor",
                args = {MappedStatement.class, Object.class, RowBounds.class})
    })
    private static final class SessionCache implements Interceptor {

        private final boolean bypassesSharedCaches;
        private @Nullable BranchScope lastRead;
        private int lastCallBackCount;

        SessionCache(boolean bypassesSharedCaches) {
            this.bypassesSharedCaches = bypassesSharedCaches;
        }

        @Override
        public Object intercept(Invocation invocation) throws Throwable {
            BranchScope read = SnapshotGuard.currentRead().orElse(null);
            if (read != null
                    && !bypassesSharedCaches
                    && !((MappedStatement) invocation.getArgs()[0])
                            .getConfiguration()
                            .getCacheNames()
                            .isEmpty()) {
                throw SnapshotGuard.reject(
                        read,
                        "a plugin has replaced MyBatis' executor, so its second-level cache cannot be bypassed."
                                + " Set cacheEnabled to false, or create the plugin's proxy with Plugin.wrap");
            }
            int callBackCount = BranchScope.current()
                    .map(scope -> scope.branches().calls().callBackCount())
                    .orElse(0);
            if (read != lastRead || callBackCount != lastCallBackCount) {
                ((Executor) invocation.getTarget()).clearLocalCache();
                lastRead = read;
                lastCallBackCount = callBackCount;
            }
            MappedStatement query = (MappedStatement) invocation.getArgs()[0];
            if (query.getCache() != null && query.isUseCache()) {
                LibraryHints.addCachedQuery(
                        query.getBoundSql(invocation.getArgs()[1]).getSql());
            }
            return invocation.proceed();
        }
    }
}
