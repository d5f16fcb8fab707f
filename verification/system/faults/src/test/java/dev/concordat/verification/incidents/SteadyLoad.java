package dev.concordat.verification.incidents;

import static dev.concordat.verification.incidents.ScriptApplication.COMMITTED;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Sends transactions at a fixed rate, whether or not the earlier ones have ended. */
final class SteadyLoad {

    private static final Duration LATE = Duration.ofSeconds(2);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<CompletableFuture<Void>> sent = new CopyOnWriteArrayList<>();
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicInteger late = new AtomicInteger();
    private final AtomicLong lastHarm = new AtomicLong(System.nanoTime());

    SteadyLoad(double perSecond, Supplier<CompletableFuture<String>> transaction) {
        var unused = timer.scheduleAtFixedRate(
                () -> send(transaction), 0, Math.round(1_000 / perSecond), TimeUnit.MILLISECONDS);
    }

    private void send(Supplier<CompletableFuture<String>> transaction) {
        long start = System.nanoTime();
        sent.add(transaction.get().thenAccept(result -> {
            if (!result.equals(COMMITTED)) {
                failed.incrementAndGet();
                lastHarm.set(System.nanoTime());
            } else if (System.nanoTime() - start > LATE.toNanos()) {
                late.incrementAndGet();
                lastHarm.set(System.nanoTime());
            }
        }));
    }

    /** Returns the time from the given one until the last response that was a failure or late; zero if there was none since. */
    Duration harmSince(long nanos) {
        return Duration.ofNanos(Math.max(0, lastHarm.get() - nanos));
    }

    void stop() {
        timer.close();
    }

    /** Waits for the responses, and returns how many transactions failed, committed late and were sent. */
    String finish() {
        stop();
        sent.forEach(CompletableFuture::join);
        return failed + " / " + late + " / " + sent.size();
    }
}
