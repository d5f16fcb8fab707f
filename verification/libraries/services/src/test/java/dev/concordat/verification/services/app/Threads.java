package dev.concordat.verification.services.app;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.verification.services.plan.Plan.Threading;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.springframework.scheduling.annotation.Async;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Runs work on another thread, and waits for it. */
record Threads(AsyncMethods methods) {

    static class AsyncMethods {
        @Async
        public CompletableFuture<String> run(Supplier<String> work) {
            return CompletableFuture.completedFuture(work.get());
        }
    }

    String run(Threading threading, Supplier<String> work) {
        return switch (threading) {
            case CALLER -> work.get();
            case ASYNC -> methods.run(work).join();
            case VIRTUAL ->
                CompletableFuture.supplyAsync(
                                work, GlobalTransactionContext.wrap((Executor) Thread::startVirtualThread))
                        .join();
            case REACTOR ->
                Mono.fromSupplier(work).subscribeOn(Schedulers.boundedElastic()).block();
            case WRAPPED_COMMON_POOL ->
                CompletableFuture.supplyAsync(GlobalTransactionContext.wrapSupplier(work))
                        .join();
            case COMMON_POOL -> CompletableFuture.supplyAsync(work).join();
        };
    }
}
