package dev.concordat.participant.internal.feature.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.SnapshotHeader;
import java.time.Duration;
import java.util.List;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheResult;
import org.junit.jupiter.api.Test;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;

class SnapshotJCacheOperationsTest {

    @EnableCaching
    static class Caching {
        @Bean
        CacheManager cacheManager() {
            return new ConcurrentMapCacheManager();
        }
    }

    static class Balances {
        @CacheResult(cacheName = "balances")
        public int get(@CacheKey String account, int stored) {
            return stored;
        }
    }

    @Test
    void cacheResultNeitherServesNorStoresInARead() {
        try (var context = new AnnotationConfigApplicationContext(Caching.class, Balances.class)) {
            SnapshotJCacheOperations.install(context);
            Balances balances = context.getBean(Balances.class);
            assertThat(balances.get("cached", 1)).isEqualTo(1);

            BranchScope.Binding read = BranchScope.ofSnapshot(
                            new SnapshotHeader("cut", List.of(), Duration.ofMinutes(1), false), System::nanoTime)
                    .bind();
            try (read) {
                assertThat(List.of(balances.get("cached", 2), balances.get("new", 2)))
                        .containsOnly(2);
            }

            assertThat(List.of(balances.get("cached", 3), balances.get("new", 3)))
                    .containsExactly(1, 3);
        }
    }
}
