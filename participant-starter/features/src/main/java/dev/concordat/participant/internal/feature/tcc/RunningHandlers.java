package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps blocked handlers from stopping the others. Orders move to new threads when handlers stall, and a branch whose attempt
 * stalled and failed is retried by a few background threads. Thread-safe.
 */
final class RunningHandlers implements AutoCloseable {

    private static final Duration STALLED_AFTER = Duration.ofMillis(500);
    private static final int RETRY_THREADS = 2;
    private static final int MAX_RETRIED = 10_000;

    private final int laneSize;
    private final LongSupplier nanoClock;
    private final Map<BranchKey, Run> running = new HashMap<>();
    private final ExpiringCache<BranchKey, String> blocked;
    private final Set<BranchKey> queued = ConcurrentHashMap.newKeySet();
    private final ThreadPoolExecutor retries;

    private record Run(String method, long since) {}

    /** Creates an instance for a phase two with {@code laneSize} threads per lane. */
    RunningHandlers(int laneSize, LongSupplier nanoClock) {
        this.laneSize = laneSize;
        this.nanoClock = nanoClock;
        this.blocked = new ExpiringCache<>(MAX_RETRIED, Duration.ofHours(1), nanoClock);
        this.retries =
                DaemonThreads.pool(RETRY_THREADS, Integer.MAX_VALUE, DaemonThreads.numbered("concordat-tcc-retry-"));
        retries.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Returns the lane for new orders, which changes before stalled handlers can fill one. */
    synchronized int lane() {
        return (int) running.values().stream().filter(this::isStalled).count() / Math.max(1, laneSize / 2);
    }

    /** Registers a handler, unless its method is stalled and has more than a lane's worth of the application's connections. */
    synchronized boolean tryStart(BranchKey branch, String method) {
        List<Run> sameMethod = running.values().stream()
                .filter(run -> run.method().equals(method))
                .toList();
        if (sameMethod.size() > laneSize && sameMethod.stream().anyMatch(this::isStalled)) {
            return false;
        }
        running.putIfAbsent(branch, new Run(method, nanoClock.getAsLong()));
        return true;
    }

    /** Unregisters a handler, and returns whether it had stalled. */
    synchronized boolean finish(BranchKey branch) {
        return isStalled(running.remove(branch));
    }

    /** Whether the branch's handler has been running for so long that another order should not wait for it. */
    synchronized boolean isStalled(BranchKey branch) {
        return isStalled(running.get(branch));
    }

    private boolean isStalled(@Nullable Run run) {
        return run != null && nanoClock.getAsLong() - run.since() > STALLED_AFTER.toNanos();
    }

    /** Records that the branch's attempt has stalled and then failed. */
    void markBlocked(BranchKey branch, String error) {
        blocked.put(branch, error);
    }

    void clearBlocked(BranchKey branch) {
        blocked.remove(branch);
    }

    /** Queues the attempt if the branch is marked as blocked, and then returns its last error. */
    Optional<String> retryInBackground(BranchKey branch, Runnable attempt) {
        Optional<String> error = blocked.get(branch);
        if (error.isPresent() && queued.size() < MAX_RETRIED && queued.add(branch)) {
            retries.execute(() -> {
                try {
                    attempt.run();
                } finally {
                    queued.remove(branch);
                }
            });
        }
        return error;
    }

    @Override
    public void close() {
        retries.getQueue().clear();
        retries.shutdown();
    }
}
