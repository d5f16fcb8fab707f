package dev.concordat.participant.internal.feature.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider;
import dev.concordat.participant.internal.support.FinalBeans;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.RegisteredThreadLocals;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.cache.support.CompositeCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.support.TransactionSynchronizationManager;

class CacheGuardTest {

    private static final String KEY = "key";

    private final AtomicLong nanos = new AtomicLong();
    private final AnnotationConfigApplicationContext context =
            new AnnotationConfigApplicationContext(Caching.class, Values.class);
    private final Values values = context.getBean(Values.class);
    private final Cache cache =
            Objects.requireNonNull(context.getBean(CacheManager.class).getCache("values"));

    @EnableCaching
    static class Caching {

        @Bean
        CacheManager manager() {
            return new TransactionAwareCacheManagerProxy(new ConcurrentMapCacheManager());
        }

        @Bean
        CacheResolver resolver(CacheManager manager) {
            return new SimpleCacheResolver(manager);
        }

        @Bean(name = CacheGuard.BEAN_NAME, autowireCandidate = false)
        CacheGuard guard(ListableBeanFactory beans, CacheBeans caches) {
            return new CacheGuard(beans, caches);
        }

        @Bean
        static CacheBeans caches(ConfigurableListableBeanFactory beans) {
            return new CacheBeans(new FinalBeans(beans, Set.of("excluded")));
        }
    }

    static class Values {

        @Cacheable(cacheNames = "values", key = "#p0", unless = "#result == 'skipped'")
        public String plain(Object key, Supplier<String> loader) {
            return loader.get();
        }

        @Cacheable(cacheNames = "values", key = "#p0", sync = true, cacheManager = "manager")
        public String sync(String key, Supplier<String> loader) {
            return loader.get();
        }

        @Cacheable(cacheNames = "values", key = "#p0", sync = true, cacheResolver = "resolver")
        public CompletableFuture<String> future(String key, Supplier<String> loader) {
            return CompletableFuture.completedFuture(loader.get());
        }

        @CacheResult(cacheName = "values")
        public String result(@CacheKey String key, Supplier<String> loader) {
            return loader.get();
        }

        @CacheEvict("values")
        public void evict(Object key) {}

        @CacheEvict(cacheNames = "values", allEntries = true, beforeInvocation = true)
        public void clear() {}

        @CachePut("values")
        public String put(String key) {
            return "undecided";
        }

        @CacheRemove(cacheName = "values")
        public void remove(String key) {}

        @javax.cache.annotation.CachePut(cacheName = "values")
        public void replace(String key, @CacheValue String value) {}
    }

    @AfterEach
    void close() {
        context.close();
    }

    private String read(String kind, Supplier<String> loader) {
        return switch (kind) {
            case "plain" -> values.plain(KEY, loader);
            case "sync" -> values.sync(KEY, loader);
            case "future" -> values.future(KEY, loader).join();
            default -> values.result(KEY, loader);
        };
    }

    private void change(String kind) {
        switch (kind) {
            case "evict" -> values.evict(KEY);
            case "clear" -> values.clear();
            case "put" -> values.put(KEY);
            case "remove" -> values.remove(KEY);
            default -> values.replace(KEY, "undecided");
        }
    }

    private BranchScope scope(TransactionRules rules) {
        BranchScope scope = new BranchScope(
                TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
                BranchRegistry.ofInitiator(new ParticipantName("shop"), false),
                Duration.ofMinutes(1),
                nanos::get,
                rules,
                OwningCluster.STANDARD);
        if (rules.evictsCachesAfterOutcome()) {
            scope.extend(new ScopeCallbacks(scope, RegisteredThreadLocals.NONE, () -> {}));
        }
        return scope;
    }

    private static void runIn(BranchScope scope, Runnable work) {
        BranchScope.Binding binding = scope.bind();
        try (binding) {
            work.run();
        }
    }

    private static String callAHolder(BranchScope scope) {
        BranchId call = scope.branches().calls().open();
        scope.branches()
                .calls()
                .recordResponse(
                        call,
                        new BranchesHeader(
                                List.of(BranchesHeader.Entry.held(call, new ParticipantName("stock"), "i"))));
        return "undecided";
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "sync", "future", "result"})
    void storesNothingOnceACalleeHoldsABranch(String kind) {
        BranchScope scope = scope(TestRules.EARLY_PREPARE);

        runIn(scope, () -> {
            assertThat(read(kind, () -> callAHolder(scope))).isEqualTo("undecided");
            assertThat(read(kind, () -> "again")).isEqualTo("again");
        });

        assertThat(cache.get(KEY)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "sync", "future", "result"})
    void conversationStoresBeforeItsFirstWriteAndGetsHitsAfterIt(String kind) {
        BranchScope scope = scope(TestRules.CONVERSATION);

        runIn(scope, () -> {
            read(kind, () -> "committed");
            callAHolder(scope);
            assertThat(read(kind, () -> "miss")).isEqualTo("committed");
        });
    }

    @Test
    void conversationStoresNothingAfterAFailedCall() {
        BranchScope scope = scope(TestRules.CONVERSATION);
        scope.branches().calls().recordErrorResponse(scope.branches().calls().open(), new BranchesHeader(List.of()));

        runIn(scope, () -> read("plain", () -> "not found"));

        assertThat(cache.get(KEY)).isNull();
    }

    @Test
    void operationKeepsItsConditions() {
        runIn(scope(TestRules.CONVERSATION), () -> read("plain", () -> "skipped"));

        assertThat(cache.get(KEY)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"evict,plain", "clear,sync", "put,future", "remove,result", "replace,result"})
    void changeEvictsImmediatelyAndAfterTheOutcome(String change, String read) {
        BranchScope scope = scope(TestRules.CONVERSATION);
        cache.put(KEY, "old");

        TransactionSynchronizationManager.initSynchronization();
        try {
            runIn(scope, () -> change(change));
        } finally {
            TransactionSynchronizationManager.clearSynchronization();
        }
        assertThat(cache.get(KEY)).isNull();
        cache.put(KEY, "old");
        assertThat(read(read, () -> "loaded")).isEqualTo("loaded");

        ScopeCallbacks callbacks = scope.extension(ScopeCallbacks.class).orElseThrow();
        callbacks.close();
        ScopeCallbacks.run(List.of(), List.of(callbacks));
        assertThat(List.of(read(read, () -> "new"), read(read, () -> "miss"))).containsOnly("new");
    }

    @ParameterizedTest
    @ValueSource(strings = {"evict", "clear", "put", "remove"})
    @Tag("slow")
    void entryOfACallThatNeverFinishesIsCachedAgainAfterTheTimeout(String change) {
        runIn(scope(TestRules.CONVERSATION), () -> change(change));

        nanos.addAndGet(Duration.ofMinutes(1).toNanos());

        assertThat(List.of(read("plain", () -> "new"), read("plain", () -> "miss")))
                .containsOnly("new");
        await().until(() ->
                !context.getBean(CacheGuard.BEAN_NAME, CacheGuard.class).applies());
    }

    @Test
    void entryOfAFinishedCallMissesUntilItsOutcomeEvenAfterTheTimeout() {
        BranchScope scope = scope(TestRules.CONVERSATION);
        runIn(scope, () -> change("evict"));
        scope.branches().seal();
        cache.put(KEY, "old");

        nanos.addAndGet(Duration.ofMinutes(1).toNanos());

        assertThat(read("plain", () -> "loaded")).isEqualTo("loaded");
    }

    @Test
    void keyThatIsChangedAfterItsEvictionLeavesNothingBehind() {
        BranchScope scope = scope(TestRules.CONVERSATION);
        List<String> key = new ArrayList<>(List.of(KEY));
        runIn(scope, () -> values.evict(key));
        key.clear();
        values.plain(List.of(KEY), () -> "old");

        ScopeCallbacks callbacks = scope.extension(ScopeCallbacks.class).orElseThrow();
        callbacks.close();
        ScopeCallbacks.run(List.of(callbacks), List.of());

        assertThat(context.getBean(CacheGuard.BEAN_NAME, CacheGuard.class).applies())
                .isFalse();
        assertThat(values.plain(List.of(KEY), () -> "new")).isEqualTo("new");
    }

    private static void finish(BranchScope scope, boolean committed) {
        ScopeCallbacks callbacks = scope.extension(ScopeCallbacks.class).orElseThrow();
        callbacks.close();
        scope.completion().recordDecision(committed);
        ScopeCallbacks.run(committed ? List.of(callbacks) : List.of(), committed ? List.of() : List.of(callbacks));
    }

    static Stream<Consumer<Cache>> directEvictions() {
        return Stream.of(
                cache -> cache.evict(KEY), cache -> cache.evictIfPresent(KEY), Cache::clear, Cache::invalidate);
    }

    @ParameterizedTest
    @MethodSource("directEvictions")
    void directEvictionIsRepeatedAfterTheOutcome(Consumer<Cache> eviction) {
        BranchScope scope = scope(TestRules.CONVERSATION);
        runIn(scope, () -> eviction.accept(cache));
        cache.put(KEY, "old");
        runIn(scope, () -> assertThat(cache.get(KEY)).isNull());

        finish(scope, true);

        assertThat(cache.get(KEY)).isNull();
        assertThat(cache.get(KEY, () -> "new")).isEqualTo("new");
        assertThat(cache.get(KEY, String.class)).isEqualTo("new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void directPutOfAnUndecidedValueStaysOnlyAfterACommit(boolean committed) {
        BranchScope scope = scope(TestRules.CONVERSATION);
        runIn(scope, () -> {
            cache.put("earlier", "committed");
            cache.put(KEY, callAHolder(scope));
            assertThat(cache.get(KEY, String.class)).isEqualTo("undecided");
            assertThat(cache.putIfAbsent("claim", "undecided")).isNull();
            assertThat(cache.putIfAbsent("earlier", "undecided")).isNotNull();
        });

        finish(scope, committed);

        assertThat(cache.get(KEY, String.class)).isEqualTo(committed ? "undecided" : null);
        assertThat(cache.get("claim", String.class)).isEqualTo(committed ? "undecided" : null);
        assertThat(cache.get("earlier", String.class)).isEqualTo("committed");
    }

    @Test
    void directEvictionInASagaNeedsTheLocalTransactionThatWrites() {
        BranchScope scope = scope(TestRules.SAGA);
        runIn(scope, () -> cache.evict(KEY));
        scope.branches().local().recordVote(scope.branches().local().open(), Vote.PREPARED);

        assertThatThrownBy(() -> runIn(scope, () -> cache.evict(KEY))).hasMessageContaining("@Transactional");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void managerAndCacheKeepTheirClassesAndFinalGetters(boolean async) {
        CaffeineCacheManager target = new CaffeineCacheManager();
        target.setAsyncCacheMode(async);
        CaffeineCache original = (CaffeineCache) Objects.requireNonNull(target.getCache("notes"));
        CaffeineCacheManager manager = (CaffeineCacheManager)
                context.getBean(CacheBeans.class).postProcessAfterInitialization(target, "other");
        CaffeineCache proxy = (CaffeineCache) Objects.requireNonNull(manager.getCache("notes"));

        assertThat(proxy).isNotSameAs(original).isSameAs(manager.getCache("notes"));
        assertThat(proxy.getName()).isEqualTo("notes");
        assertThat(proxy.isAllowNullValues()).isTrue();
        assertThat(proxy.getNativeCache()).isSameAs(original.getNativeCache());
        proxy.put(KEY, "value");
        assertThat(original.get(KEY, String.class)).isEqualTo("value");
    }

    @Test
    void finalManagerStopsTheStartUnlessItIsDeclaredAsAnInterfaceOrExcluded() {
        final class FinalManager extends ConcurrentMapCacheManager {}
        CacheBeans caches = context.getBean(CacheBeans.class);
        FinalManager target = new FinalManager();
        context.registerBean("byClass", FinalManager.class, () -> target);
        context.registerBean("byInterface", CacheManager.class, () -> target);

        assertThatThrownBy(() -> context.getBean("byClass"))
                .rootCause()
                .hasMessageContainingAll("an interface as the return type", "'byClass' to concordat.excluded-beans");
        assertThat(context.getBean("byInterface"))
                .isInstanceOf(CacheManager.class)
                .isNotSameAs(target);
        assertThat(caches.postProcessAfterInitialization(target, "excluded")).isSameAs(target);
    }

    @Test
    void managerMayReturnAnotherCacheForTheSameName() {
        ConcurrentMapCacheManager tenants = new ConcurrentMapCacheManager();
        CacheManager manager = (CacheManager) context.getBean(CacheBeans.class)
                .postProcessAfterInitialization(new TransactionAwareCacheManagerProxy(tenants), "other");
        Cache first = Objects.requireNonNull(manager.getCache("notes"));
        first.put(KEY, "value");
        assertThat(manager.getCache("notes")).isSameAs(first);

        tenants.removeCache("notes");

        assertThat(Objects.requireNonNull(manager.getCache("notes")).get(KEY)).isNull();
    }

    static Stream<CacheManager> managers() {
        ConcurrentMapCacheManager byValue = new ConcurrentMapCacheManager();
        byValue.setStoreByValue(true);
        byValue.setBeanClassLoader(CacheGuardTest.class.getClassLoader());
        javax.cache.CacheManager provided = new CaffeineCachingProvider().getCacheManager();
        provided.createCache("notes", new MutableConfiguration<>());
        return Stream.of(
                byValue, new JCacheCacheManager(provided), new CompositeCacheManager(new CaffeineCacheManager()));
    }

    @ParameterizedTest
    @MethodSource("managers")
    void cacheOfAnyManagerWorksOutsideATransaction(CacheManager target) {
        CacheManager manager =
                (CacheManager) context.getBean(CacheBeans.class).postProcessAfterInitialization(target, "other");
        Cache proxy = Objects.requireNonNull(manager.getCache("notes"));
        Cache original = Objects.requireNonNull(target.getCache("notes"));

        assertThat(manager).isInstanceOf(target.getClass());
        assertThat(proxy).isInstanceOf(original.getClass());
        assertThat(proxy.getName()).isEqualTo("notes");
        assertThat(proxy.getNativeCache()).isSameAs(original.getNativeCache());
        assertThat(proxy.get(KEY, () -> "value")).isEqualTo("value");
        assertThat(original.get(KEY, String.class)).isEqualTo("value");
    }

    static class TenantCaches extends ConcurrentMapCacheManager {

        private String tenant = "";

        public @Nullable Cache getCacheOf(String tenant, CacheManager proxy) {
            this.tenant = tenant;
            return proxy.getCache("notes");
        }

        @Override
        public @Nullable Cache getCache(String name) {
            return super.getCache(tenant + ":" + name);
        }
    }

    @Test
    void alternatingTenantsKeepTheirProxies() {
        TenantCaches tenants = new TenantCaches();
        CacheManager manager =
                (CacheManager) context.getBean(CacheBeans.class).postProcessAfterInitialization(tenants, "other");
        Cache first = tenants.getCacheOf("a", manager);

        assertThat(tenants.getCacheOf("b", manager)).isNotSameAs(first);
        assertThat(tenants.getCacheOf("a", manager)).isSameAs(first);
    }

    @Test
    void putOfASagaIsStored() {
        runIn(scope(TestRules.SAGA_CONVERSATION), () -> change("put"));

        assertThat(cache.get(KEY, String.class)).isEqualTo("undecided");
    }
}
