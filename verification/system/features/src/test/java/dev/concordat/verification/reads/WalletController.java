package dev.concordat.verification.reads;

import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.GlobalTransactional;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.EntityManager;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Reads and writes a wallet in the ways that applications do. Only {@code Reads.own} is aware of snapshots. */
@RestController
record WalletController(JdbcClient jdbc, EntityManager entities, Reads reads, RestClient.Builder clients) {

    static class Reads {

        @Cacheable(cacheNames = "balances", key = "1", sync = true)
        public long cacheable(LongSupplier read) {
            return read.getAsLong();
        }

        @CachePut(cacheNames = "balances", key = "1")
        public long cachePut(LongSupplier read) {
            return read.getAsLong();
        }

        @Transactional(readOnly = true)
        public long readOnly(LongSupplier read) {
            return read.getAsLong();
        }

        @Transactional
        public long required(LongSupplier read) {
            return read.getAsLong();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW, isolation = Isolation.SERIALIZABLE)
        public long requiresNew(LongSupplier read) {
            return read.getAsLong();
        }

        @GlobalTransactional(snapshot = "wallet-b")
        @Transactional
        public long own(LongSupplier read) {
            return read.getAsLong();
        }
    }

    @GetMapping("/{style}")
    long read(@PathVariable String style) {
        return switch (style) {
            case "jdbc" -> select();
            case "read-only" -> reads.readOnly(this::select);
            case "requires-new" -> reads.required(() -> select() + reads.requiresNew(this::select) - find());
            case "cacheable" -> reads.cacheable(this::select);
            case "cache-put" -> reads.cachePut(this::select);
            case "common-pool" -> onCommonPool(() -> select());
            case "find" -> find();
            case "mixed" ->
                find() - reads.required(this::select) + reads.readOnly(this::cachedQuery) - select() + cachedQuery();
            case "query" -> cachedQuery();
            case "named-region" -> cachedQuery("balances");
            case "after-error" ->
                swallow(() -> jdbc.sql("select missing from wallet").query().singleValue()) + select();
            case "write" -> add(1);
            case "auto-commit-write" -> update(1);
            case "swallowed-write" -> swallow(() -> add(1));
            case "requires-new-write" -> reads.requiresNew(() -> update(1));
            case "entity-write" -> reads.required(() -> entities.find(Wallet.class, 1).balance++);
            case "lock" ->
                jdbc.sql("select balance from wallet for update")
                        .query(Long.class)
                        .single();
            case "commit" -> reads.required(() -> jdbc.sql("commit").update());
            case "stale-context" -> {
                long before = find();
                update(5);
                yield reads.own(this::find) - before;
            }
            default -> throw new IllegalArgumentException(style);
        };
    }

    @GetMapping("/callable")
    Callable<Long> later() {
        return this::select;
    }

    @GetMapping("/add/{amount}")
    long add(@PathVariable long amount) {
        return reads.required(() -> update(amount));
    }

    /** Calls another service, and hides its failure. */
    @GetMapping("/via/{port}/{style}")
    long via(@PathVariable int port, @PathVariable String style) {
        AtomicLong result = new AtomicLong();
        return swallow(() -> result.set(WalletService.get(clients.build(), port, style))) + result.get();
    }

    private long select() {
        return jdbc.sql("select balance from wallet").query(Long.class).single();
    }

    private long update(long amount) {
        return jdbc.sql("update wallet set balance = balance + ? where id = 1")
                .param(amount)
                .update();
    }

    private long find() {
        return entities.find(Wallet.class, 1).balance;
    }

    private long cachedQuery() {
        return cachedQuery(null);
    }

    private long cachedQuery(@Nullable String region) {
        var query = entities.createQuery("select balance from Wallet", Long.class)
                .setHint("org.hibernate.cacheable", true)
                .setCacheRetrieveMode(CacheRetrieveMode.USE);
        return (region == null ? query : query.setHint("org.hibernate.cacheRegion", region)).getSingleResult();
    }

    static long swallow(Runnable work) {
        var unused = catchThrowable(work::run);
        return 0;
    }

    /** Unlike {@code ForkJoinTask.join}, this never runs the work on the calling thread. */
    static long onCommonPool(Supplier<Long> work) {
        return CompletableFuture.supplyAsync(work, ForkJoinPool.commonPool()).join();
    }
}
