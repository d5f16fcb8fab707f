package dev.concordat.verification.support;

import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Runs a test's work concurrently. */
public final class Threads {

    private Threads() {}

    /** Runs the work once on each of that many new threads, and waits for them. Throws if one of them does. */
    public static void run(int count, Runnable work) {
        CompletableFuture.allOf(Stream.generate(
                                () -> CompletableFuture.runAsync(work, task -> new Thread(task).start()))
                        .limit(count)
                        .toArray(CompletableFuture[]::new))
                .join();
    }
}
