package dev.concordat.verification.services;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Runs the test's own work on threads that inherit nothing from a transaction, and bounds all waits. */
final class Background {

    /** Reached only by a failing plan. */
    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("services.wait", 90));

    private Background() {}

    static <T> CompletableFuture<T> supply(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread.ofPlatform().daemon().inheritInheritableThreadLocals(false).start(() -> {
            try {
                result.complete(work.call());
            } catch (Exception | Error e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    static CompletableFuture<?> run(Runnable work) {
        return supply(() -> {
            work.run();
            return true;
        });
    }

    static <T> T await(String what, CompletableFuture<T> future) {
        try {
            return future.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(what + " failed: " + e.getCause(), e);
        } catch (TimeoutException | InterruptedException e) {
            throw new IllegalStateException(what + " did not end", e);
        }
    }

    /** Polls until the list of unfinished things is empty. */
    static void awaitNone(Supplier<List<?>> unfinished) {
        long start = System.nanoTime();
        for (List<?> left = unfinished.get(); !left.isEmpty(); left = unfinished.get()) {
            long elapsed = System.nanoTime() - start;
            if (elapsed > LIMIT.toNanos()) {
                throw new IllegalStateException("unfinished: " + left);
            }
            LockSupport.parkNanos(Math.clamp(elapsed / 2, 2_000_000, 100_000_000));
        }
    }
}
