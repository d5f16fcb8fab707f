package dev.concordat.participant.internal.resource;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes orders for many branches concurrently. It has its own threads, so that phase two and business work cannot
 * starve each other. An order that exceeds the queue limit or the timeout must be retried. Thread-safe.
 */
public final class PhaseTwo implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PhaseTwo.class);
    private static final int MAX_WAITING = 4_096;

    private final ResourceRouter resource;
    private final Duration patience;
    private final int size;
    private final ConcurrentMap<String, ThreadPoolExecutor> lanes = new ConcurrentHashMap<>();
    private final AtomicInteger number = new AtomicInteger();

    /**
     * Creates an executor with {@code size} threads per lane of the resource, which returns within {@code patience}.
     */
    public PhaseTwo(ResourceRouter resource, int size, Duration patience) {
        this.resource = resource;
        this.size = size;
        this.patience = patience;
    }

    /** Creates the pool of one lane, so that an unreachable database blocks only that lane's threads. */
    private ThreadPoolExecutor threads(String lane) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                size, size, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(MAX_WAITING), task -> {
                    Thread thread = new Thread(task, "concordat-phase-two-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /** Executes the order and returns a result per branch, except for votes that could not be determined. */
    public Map<BranchKey, OrderResult> carryOut(Order order, Collection<BranchKey> branches) {
        return carryOut(order, branches, patience);
    }

    /** Executes the order with a different timeout. Work that takes longer continues in the background. */
    public Map<BranchKey, OrderResult> carryOut(Order order, Collection<BranchKey> branches, Duration within) {
        return run(order, branches, branch -> resource.carryOut(order, branch), within);
    }

    /**
     * As {@link #carryOut}, for an order meant for another instance whose address this instance now has. Any branch
     * that this instance holds open under the same key is different work, and is rolled back.
     */
    public Map<BranchKey, OrderResult> carryOutForAnother(Order order, Collection<BranchKey> branches) {
        return run(
                order,
                branches,
                branch -> {
                    resource.disown(branch);
                    return resource.carryOut(order, branch);
                },
                patience);
    }

    /** Rolls back branches that a failed call prepared here, and returns those that are definitely rolled back. */
    public Set<BranchKey> withdraw(Collection<BranchKey> branches) {
        Set<BranchKey> gone = new LinkedHashSet<>();
        run(Order.ABORT, branches, resource::withdraw, patience).forEach((branch, answer) -> {
            if (answer.result() == AbortResult.DONE) {
                gone.add(branch);
            }
        });
        return gone;
    }

    private Map<BranchKey, OrderResult> run(
            Order order, Collection<BranchKey> branches, Function<BranchKey, OrderResult> work, Duration within) {
        Map<BranchKey, FutureTask<OrderResult>> tasks = new LinkedHashMap<>();
        List<FutureTask<OrderResult>> refused = new ArrayList<>();
        for (BranchKey branch : branches) {
            tasks.computeIfAbsent(branch, key -> {
                FutureTask<OrderResult> task = new FutureTask<>(() -> work.apply(key));
                try {
                    lanes.computeIfAbsent(resource.lane(key), this::threads).execute(task);
                } catch (RejectedExecutionException e) {
                    refused.add(task);
                }
                return task;
            });
        }
        refused.forEach(task -> task.cancel(false));
        long end = System.nanoTime() + within.toNanos();
        Map<BranchKey, OrderResult> answers = new LinkedHashMap<>();
        tasks.forEach(
                (branch, task) -> answer(order, branch, task, end).ifPresent(answer -> answers.put(branch, answer)));
        return answers;
    }

    private static Optional<OrderResult> answer(Order order, BranchKey branch, FutureTask<OrderResult> task, long end) {
        if (task.isCancelled()) {
            return later(order, "too many branches are waiting");
        }
        try {
            return Optional.of(task.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS));
        } catch (ExecutionException e) {
            LOG.warn(
                    "Could not execute a commit or rollback, which will be"
                            + " retried, order={}, transaction={}, branch={}",
                    order,
                    branch.transaction(),
                    branch.branch(),
                    e.getCause());
            return later(order, String.valueOf(e.getCause()));
        } catch (TimeoutException e) {
            return later(order, "not finished in time");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return later(order, "shutting down");
        }
    }

    private static Optional<OrderResult> later(Order order, String detail) {
        return switch (order) {
            case PREPARE -> Optional.empty();
            case COMMIT -> Optional.of(new OrderResult(CommitResult.RETRY, detail));
            case ABORT -> Optional.of(new OrderResult(AbortResult.RETRY, detail));
        };
    }

    @Override
    public void close() {
        lanes.values().forEach(ThreadPoolExecutor::shutdown);
    }
}
