package dev.concordat.participant.internal.transaction.resource;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OrderType;
import dev.concordat.participant.internal.transaction.branch.ResourceTag;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.WireName;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes orders at the resources of their branches, concurrently. It has its own threads, so that phase two and business work
 * cannot starve each other. An order that exceeds the queue limit or the timeout must be retried. Thread-safe.
 */
public class PhaseTwo implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PhaseTwo.class);
    private static final int MAX_WAITING = 4_096;

    private final ResourceRegistry resources;
    private final Duration defaultTimeout;
    private final int threadsPerLane;
    private final ConcurrentMap<String, ThreadPoolExecutor> lanes = new ConcurrentHashMap<>();
    /** The orders in progress. A repeated order waits for the first, so that a slow branch occupies only one thread. */
    private final ConcurrentMap<Map.Entry<Order, BranchKey>, FutureTask<OrderResult>> running =
            new ConcurrentHashMap<>();

    private final ThreadFactory threadFactory = DaemonThreads.numbered("concordat-phase-two-");

    /**
     * Creates an executor with {@code threadsPerLane} threads per lane of the resource, which returns within {@code defaultTimeout}.
     */
    public PhaseTwo(ResourceRegistry resources, int threadsPerLane, Duration defaultTimeout) {
        this.resources = resources;
        this.threadsPerLane = threadsPerLane;
        this.defaultTimeout = defaultTimeout;
    }

    /** Creates the pool of one lane, so that an unreachable database blocks only that lane's threads. */
    private ThreadPoolExecutor createPool(String lane) {
        return DaemonThreads.pool(threadsPerLane, MAX_WAITING, threadFactory);
    }

    /** Executes the order and returns a result per branch, except for votes that could not be determined. */
    public Map<BranchKey, OrderResult> execute(Order order, Collection<BranchKey> branches) {
        return execute(order, branches, defaultTimeout);
    }

    /** Executes the order with a different timeout. Work that takes longer continues in the background. */
    public Map<BranchKey, OrderResult> execute(Order order, Collection<BranchKey> branches, Duration timeout) {
        return run(order, branches, branch -> startOnce(order, branch), timeout);
    }

    /**
     * As {@link #execute}, for an order meant for another instance whose address this instance now has. Any branch
     * that this instance holds open under the same key is different work, and is rolled back.
     */
    public Map<BranchKey, OrderResult> executeForOtherInstance(Order order, Collection<BranchKey> branches) {
        return run(
                order,
                branches,
                branch -> start(branch, () -> {
                    resources.defaultResource().rollBackIfHeld(branch);
                    return executeNow(order, branch);
                }),
                defaultTimeout);
    }

    /** Rolls back branches that a failed call prepared here, and returns those that are definitely rolled back. */
    public Set<BranchKey> withdraw(Collection<BranchKey> branches) {
        Set<BranchKey> rolledBack = new LinkedHashSet<>();
        run(Order.ABORT, branches, branch -> start(branch, () -> withdraw(branch)), defaultTimeout)
                .forEach((branch, result) -> {
                    if (result.result() == AbortResult.DONE) {
                        rolledBack.add(branch);
                    }
                });
        return rolledBack;
    }

    /** See {@link DefaultResource#withdraw}. Other resources roll the branch back. */
    private OrderResult withdraw(BranchKey branch) {
        if (ResourceTag.nameIn(branch.branch()).isEmpty()) {
            return afterRollback(branch, resources.defaultResource().withdraw(branch));
        }
        return resources
                .of(branch)
                .map(resource -> afterRollback(branch, resource.rollback(branch)))
                .orElseGet(() -> missingResourceResult(Order.ABORT, branch));
    }

    /**
     * Executes an order on the calling thread, and converts the resource's outcome to the result that is sent to the coordinator.
     *
     * @throws RuntimeException if the resource is unreachable, which implies no outcome
     */
    public OrderResult executeNow(Order order, BranchKey branch) {
        ParticipantResource resource = resources.of(branch).orElse(null);
        if (resource == null) {
            return missingResourceResult(order, branch);
        }
        return switch (order) {
            case PREPARE -> {
                VoteOutcome vote = resource.vote(branch);
                yield new OrderResult(vote.vote(), vote.detail());
            }
            case COMMIT -> afterCommit(branch, resource.commit(branch));
            case ABORT -> afterRollback(branch, resource.rollback(branch));
        };
    }

    /** The order is retried, because another instance or version may have the resource. */
    private static OrderResult missingResourceResult(Order order, BranchKey branch) {
        String reason = "this instance has no resource named '"
                + ResourceTag.nameIn(branch.branch()).orElse("") + "'; start an instance that has it";
        return switch (order) {
            case PREPARE -> throw new IllegalStateException(reason);
            case COMMIT -> new OrderResult(CommitResult.RETRY, reason);
            case ABORT -> new OrderResult(AbortResult.RETRY, reason);
        };
    }

    private OrderResult afterCommit(BranchKey branch, CommitOutcome outcome) {
        if (outcome.result() == CommitResult.DONE) {
            resources.notifyListeners(branch, true);
        } else if (outcome.result() == CommitResult.HAZARD) {
            LOG.error(
                    "A branch of a committed transaction is lost, so its writes may be missing (hazard). Run the coordinator's"
                            + " 'show' command for the transaction, repair the data, and then run 'resolve',"
                            + " transaction={}, branch={}, problem={}",
                    branch.transaction(),
                    branch.branch(),
                    outcome.detail());
        }
        return new OrderResult(outcome.result(), outcome.detail());
    }

    private OrderResult afterRollback(BranchKey branch, RollbackOutcome outcome) {
        if (outcome.result() == AbortResult.DONE) {
            resources.notifyListeners(branch, false);
        }
        return new OrderResult(outcome.result(), outcome.detail());
    }

    private FutureTask<OrderResult> startOnce(Order order, BranchKey branch) {
        Map.Entry<Order, BranchKey> key = Map.entry(order, branch);
        FutureTask<OrderResult> task = new FutureTask<>(() -> {
            try {
                return executeNow(order, branch);
            } finally {
                running.remove(key);
            }
        });
        FutureTask<OrderResult> earlier = running.putIfAbsent(key, task);
        if (earlier != null) {
            return earlier;
        }
        boolean accepted = false;
        try {
            accepted = trySubmit(branch, task);
        } finally {
            if (!accepted) {
                running.remove(key);
            }
        }
        return task;
    }

    private FutureTask<OrderResult> start(BranchKey branch, Callable<OrderResult> work) {
        FutureTask<OrderResult> task = new FutureTask<>(work);
        trySubmit(branch, task);
        return task;
    }

    /** Cancels the task if its lane is full. */
    private boolean trySubmit(BranchKey branch, FutureTask<OrderResult> task) {
        try {
            lanes.computeIfAbsent(resources.lane(branch), this::createPool).execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            task.cancel(false);
            return false;
        }
    }

    private Map<BranchKey, OrderResult> run(
            Order order,
            Collection<BranchKey> branches,
            Function<BranchKey, FutureTask<OrderResult>> start,
            Duration timeout) {
        Map<BranchKey, FutureTask<OrderResult>> tasks = new LinkedHashMap<>();
        branches.forEach(branch -> tasks.computeIfAbsent(branch, start));
        long deadline = System.nanoTime() + timeout.toNanos();
        Map<BranchKey, OrderResult> results = new LinkedHashMap<>();
        tasks.forEach((branch, task) ->
                awaitResult(order, branch, task, deadline).ifPresent(result -> results.put(branch, result)));
        return results;
    }

    private static Optional<OrderResult> awaitResult(
            Order order, BranchKey branch, FutureTask<OrderResult> task, long deadline) {
        try {
            return Optional.of(task.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS));
        } catch (CancellationException e) {
            return retryLater(order, "too many branches are waiting");
        } catch (ExecutionException e) {
            LOG.warn(
                    "Could not execute a commit or rollback, which will be"
                            + " retried, order={}, transaction={}, branch={}",
                    order,
                    branch.transaction(),
                    branch.branch(),
                    e.getCause());
            return retryLater(order, String.valueOf(e.getCause()));
        } catch (TimeoutException e) {
            return retryLater(order, "not finished in time");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return retryLater(order, "shutting down");
        }
    }

    /** Returns the result that makes the coordinator repeat the order; empty for a vote, which has none. */
    private static Optional<OrderResult> retryLater(Order order, String detail) {
        return Optional.<WireName>ofNullable(OrderType.of(order).retry()).map(retry -> new OrderResult(retry, detail));
    }

    @Override
    public void close() {
        lanes.values().forEach(ThreadPoolExecutor::shutdown);
    }
}
