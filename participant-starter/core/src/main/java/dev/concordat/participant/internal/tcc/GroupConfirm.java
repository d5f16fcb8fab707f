package dev.concordat.participant.internal.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.context.ExpiringCache;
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
    private static final int MAX_KNOWN = 10_000;
    private static final Duration KNOWN_FOR = Duration.ofMinutes(1);

    private final Function<List<BranchKey>, Set<BranchKey>> batch;
    private final Duration patience;
    private final ExpiringCache<BranchKey, String> names = new ExpiringCache<>(MAX_KNOWN, KNOWN_FOR, System::nanoTime);
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private final ReentrantLock running = new ReentrantLock();

    private record Waiting(BranchKey branch, CompletableFuture<Boolean> closed) {}

    /**
     * Creates an instance that knows no tries.
     *
     * @param batch confirms records durably, and returns the keys of those that it has closed
     * @param patience how long a branch waits for an earlier batch, whose connection may be dead
     */
    GroupConfirm(Function<List<BranchKey>, Set<BranchKey>> batch, Duration patience) {
        this.patience = patience;
        this.batch = batch;
    }

    /** Notes a committed try of a method without a confirm handler. */
    void tried(BranchKey branch, String method) {
        names.put(branch, method);
    }

    /** Returns the name of the branch's method if this call has confirmed it. Each branch gets one attempt. */
    Optional<String> confirm(BranchKey branch) {
        Optional<String> method = names.remove(branch);
        return method.isPresent() && close(branch) ? method : Optional.empty();
    }

    private boolean close(BranchKey branch) {
        Waiting own = new Waiting(branch, new CompletableFuture<>());
        waiting.add(own);
        if (!takeTurn()) {
            // If it has left the queue, it is part of the running batch.
            return !waiting.remove(own) && own.closed().join();
        }
        try {
            if (!own.closed().isDone()) {
                runBatch();
            }
        } finally {
            running.unlock();
        }
        return own.closed().join();
    }

    private boolean takeTurn() {
        try {
            return running.tryLock(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void runBatch() {
        List<Waiting> group = new ArrayList<>();
        for (Waiting next = waiting.poll(); next != null; next = waiting.poll()) {
            group.add(next);
        }
        Set<BranchKey> closed = Set.of();
        try {
            closed = batch.apply(group.stream().map(Waiting::branch).toList());
        } catch (DataAccessException e) {
            LOG.debug("Could not confirm TCC branches together, count={}", group.size(), e);
        } finally {
            for (Waiting each : group) {
                each.closed().complete(closed.contains(each.branch()));
            }
        }
    }
}
