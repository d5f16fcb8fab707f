package dev.concordat.participant.internal.orm;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.guard.SnapshotGuard;
import dev.concordat.participant.internal.support.LibraryMember;
import java.lang.reflect.Proxy;
import java.util.Objects;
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
import org.apache.ibatis.session.SqlSessionFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Keeps MyBatis' second-level and session caches from serving or storing during a consistent read. It replaces each executor's access
 * to the second-level caches, because nested selects bypass all plugins.
 */
public final class MyBatisCacheBypass implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof SqlSessionFactory factory) {
            install(factory.getConfiguration());
        }
        return bean;
    }

    /** A mock has no configuration. */
    private static void install(@Nullable Configuration configuration) {
        if (configuration != null && configuration.getInterceptors().stream().noneMatch(Installer.class::isInstance)) {
            configuration.addInterceptor(new Installer(configuration));
        }
    }

    private record Installer(Configuration configuration) implements Interceptor {

        @Override
        public Object plugin(Object target) {
            if (!(target instanceof Executor)) {
                return target;
            }
            Object executor = target;
            while (Proxy.isProxyClass(executor.getClass())
                    && Proxy.getInvocationHandler(executor) instanceof Plugin plugin) {
                executor = Objects.requireNonNull(LibraryMember.MYBATIS_TARGET.get(plugin));
            }
            if (executor instanceof CachingExecutor) {
                LibraryMember.MYBATIS_CACHES.set(executor, new SharedCaches());
            }
            return Plugin.wrap(
                    target, new SessionCache(executor instanceof CachingExecutor || !configuration.isCacheEnabled()));
        }

        @Override
        public Object intercept(Invocation invocation) throws Throwable {
            return invocation.proceed();
        }
    }

    private static final class SharedCaches extends TransactionalCacheManager {

        @Override
        public @Nullable Object getObject(Cache cache, CacheKey key) {
            return SnapshotGuard.currentRead().isPresent() ? null : super.getObject(cache, key);
        }

        @Override
        public void putObject(Cache cache, CacheKey key, Object value) {
            if (SnapshotGuard.currentRead().isEmpty()) {
                super.putObject(cache, key, value);
            }
        }
    }

    /** Clears the cache of one session whenever the session enters or leaves a read. */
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
            if (read != lastRead) {
                ((Executor) invocation.getTarget()).clearLocalCache();
                lastRead = read;
            }
            return invocation.proceed();
        }
    }
}
