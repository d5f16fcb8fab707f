package dev.concordat.participant.internal.feature.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.SimpleCacheResolver;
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
        CacheGuard guard(ListableBeanFactory beans) {
            return new CacheGuard(beans);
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
            scope.extend(new ScopeCallbacks(scope, RegisteredThreadLocals.NONE));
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

    @Test
    void putOfASagaIsStored() {
        runIn(scope(TestRules.SAGA_CONVERSATION), () -> change("put"));

        assertThat(cache.get(KEY, String.class)).isEqualTo("undecided");
    }
}
