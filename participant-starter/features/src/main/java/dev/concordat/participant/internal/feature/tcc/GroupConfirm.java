package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/**
 * Confirms branches that have no confirm handler with a group commit: those that arrive while one batch is running share the
 * next. It knows only the recent tries of this instance, and leaves every other case and every failure to the caller, for whom
 * closing a record again is harmless. Thread-safe.
 */
final class GroupConfirm {

    private static final Logger LOG = LoggerFactory.getLogger(GroupConfirm.class);
    private static final int MAX_CACHED = 10_000;
    private static final Duration CACHE_TTL = Duration.ofMinutes(1);

    private final Function<List<BranchKey>, Set<BranchKey>> batch;
    private final Duration timeout;
    private final ExpiringCache<BranchKey, String> methodNames =
            new ExpiringCache<>(MAX_CACHED, CACHE_TTL, System::nanoTime);
    private final Queue<PendingConfirm> waiting = new ConcurrentLinkedQueue<>();
    private final ReentrantLock batchLock = new ReentrantLock();

    private record PendingConfirm(BranchKey branch, CompletableFuture<Boolean> closed) {}

    /**
     * Creates an instance that knows no tries.
     *
     * @param batch confirms records durably, and returns the keys of those that it has closed
     * @param timeout how long a branch waits for an earlier batch, whose connection may be dead
     */
    GroupConfirm(Function<List<BranchKey>, Set<BranchKey>> batch, Duration timeout) {
        this.timeout = timeout;
        this.batch = batch;
    }

    /** Notes a committed try of a method without a confirm handler. */
    void recordTry(BranchKey branch, String method) {
        methodNames.put(branch, method);
    }

    /** Returns the name of the branch's method if this call has confirmed it. Each branch gets one attempt. */
    Optional<String> confirm(BranchKey branch) {
        Optional<String> method = methodNames.remove(branch);
        return method.isPresent() && close(branch) ? method : Optional.empty();
    }

    private boolean close(BranchKey branch) {
        PendingConfirm pending = new PendingConfirm(branch, new CompletableFuture<>());
        waiting.add(pending);
        if (!tryLock()) {
            // If it has left the queue, it is part of the running batch.
            return !waiting.remove(pending) && pending.closed().join();
        }
        try {
            if (!pending.closed().isDone()) {
                runBatch();
            }
        } finally {
            batchLock.unlock();
        }
        return pending.closed().join();
    }

    private boolean tryLock() {
        try {
            return batchLock.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void runBatch() {
        List<PendingConfirm> group = new ArrayList<>();
        for (PendingConfirm next = waiting.poll(); next != null; next = waiting.poll()) {
            group.add(next);
        }
        Set<BranchKey> closed = Set.of();
        try {
            closed = batch.apply(group.stream().map(PendingConfirm::branch).toList());
        } catch (DataAccessException e) {
            LOG.debug("Could not confirm TCC branches together, count={}", group.size(), e);
        } finally {
            for (PendingConfirm pending : group) {
                pending.closed().complete(closed.contains(pending.branch()));
            }
        }
    }
}
