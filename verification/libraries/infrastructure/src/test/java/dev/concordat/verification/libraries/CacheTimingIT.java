package dev.concordat.verification.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionAbortedException;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;

/** Tests when Spring's caches change relative to the decision. */
@Tag("slow")
class CacheTimingIT extends ShopFixture {

    @Autowired
    private CacheManager caches;

    @Test
    void evictionOnTheInitiatingMethodFollowsOnlyACommit() {
        Cache cache = Objects.requireNonNull(caches.getCache("notes"));
        cache.put(aborted, "old");
        cache.put(committed, "old");

        concordat.abortNextCommit();
        assertThatThrownBy(() -> notes.evictAround(aborted, () -> notes.add(aborted)))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        notes.evictAround(committed, () -> notes.add(committed));

        assertThat(cache.get(aborted)).isNotNull();
        assertThat(cache.get(committed)).isNull();
    }

    @Test
    void transactionAwareCacheWaitsOnlyInsideALocalTransaction() {
        Cache cache = Objects.requireNonNull(new TransactionAwareCacheManagerProxy(caches).getCache("aware"));

        abort(() -> {
            cache.put("outside", "new");
            local.executeWithoutResult(status -> {
                notes.add(aborted);
                cache.put("inside", "new");
            });
            assertThat(cache.get("outside")).isNotNull();
            assertThat(cache.get("inside")).isNull();
        });

        assertThat(cache.get("outside")).as("evicted by the abort").isNull();
        assertThat(cache.get("inside")).isNull();
    }
}
