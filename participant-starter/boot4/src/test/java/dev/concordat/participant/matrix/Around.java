package dev.concordat.participant.matrix;

import io.github.resilience4j.bulkhead.annotation.Bulkhead;
import io.github.resilience4j.retry.annotation.Retry;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.security.access.prepost.PreAuthorize;

/** Methods with only the other annotations, for use outside or inside a transaction. */
public class Around {

    @Retryable(maxRetries = 1, delay = 1)
    public void retried(Runnable work) {
        work.run();
    }

    @Retry(name = "matrix")
    public void retriedByResilience4j(Runnable work) {
        work.run();
    }

    @Retry(name = "matrix")
    public CompletableFuture<Void> retriedFuture(Supplier<CompletableFuture<Void>> work) {
        return work.get();
    }

    @CacheEvict("around")
    public void evict(String key) {}

    @Async
    public CompletableFuture<Void> async(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture(null);
    }

    @Async("foreign")
    public CompletableFuture<Void> asyncOnForeignPool(Runnable work) {
        return async(work);
    }

    @Async
    public void forgotten(Runnable work) {
        work.run();
    }

    @Bulkhead(name = "matrix", type = Bulkhead.Type.THREADPOOL)
    public CompletableFuture<Void> inABulkhead(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture(null);
    }

    @Cacheable(cacheNames = "around", key = "#key")
    public String cached(String key, Runnable work) {
        work.run();
        return key;
    }

    @PreAuthorize("hasRole('TELLER')")
    public void authorised(Runnable work) {
        work.run();
    }
}
