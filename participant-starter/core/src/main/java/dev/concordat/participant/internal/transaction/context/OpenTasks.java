package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.protocol.BranchId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Tracks the tasks of one scope that are queued or running on other threads. Thread-safe. */
public final class OpenTasks {

    /** The polling interval for tasks that are canceled before they start, which send no signal. */
    private static final long CANCEL_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int MAX_LISTED_TASKS = 5;

    private final BranchRegistry registry;
    private final MissedWork missedWork;
    private final LongSupplier nanosToDeadline;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Set<CapturedContext> open = new LinkedHashSet<>();
    private final Set<CapturedContext> unverified = ConcurrentHashMap.newKeySet();
    private boolean closed;
    private volatile boolean methodReturned;
    private volatile boolean backgroundPipeline;
    private volatile boolean used;

    OpenTasks(BranchRegistry registry, MissedWork missedWork, LongSupplier nanosToDeadline) {
        this.missedWork = missedWork;
        this.registry = registry;
        this.nanosToDeadline = nanosToDeadline;
    }

    /** Tracks a task, unless the scope has stopped waiting for tasks. */
    boolean add(CapturedContext task) {
        lock.lock();
        try {
            used = true;
            return !closed && open.add(task);
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether any task was ever submitted. */
    public boolean wasAnySubmitted() {
        return used;
    }

    /** Returns whether the commit needs to wait for no task. One that the method has joined may still be ending, so this waits briefly. */
    boolean awaitJoined() {
        lock.lock();
        try {
            long remaining = TaskResult.SIGNAL_TO_END.toNanos();
            while (remaining > 0 && otherTasks().stream().anyMatch(CapturedContext::mayHaveDelivered)) {
                remaining = changed.awaitNanos(remaining);
            }
            return otherTasks().isEmpty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Marks all open tasks as having done transactional work, because it is unknown which of them did. */
    void markAllParticipating() {
        lock.lock();
        try {
            open.forEach(CapturedContext::markParticipating);
        } finally {
            lock.unlock();
        }
    }

    /** Records a Reactor subscription that participates although the application does not wait for it. */
    public void markBackgroundPipeline() {
        backgroundPipeline = true;
    }

    boolean hasBackgroundPipeline() {
        return backgroundPipeline;
    }

    /** Whether the method or call of the scope has ended, so that it reads no further result. */
    public boolean hasMethodReturned() {
        return methodReturned;
    }

    /** Keeps a task after its end, to verify that the application has received its result. */
    void verifyLater(CapturedContext task) {
        unverified.add(task);
    }

    void remove(CapturedContext task) {
        lock.lock();
        try {
            if (open.remove(task)) {
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until the deadline for the tasks that the scope was propagated to, and accepts no further tasks. An
     * unfinished task could still write, so it makes the transaction rollback-only. Call this with the thread unbound,
     * before the branch registry is sealed.
     */
    public void awaitAll() {
        awaitAll(false);
    }

    /** Like {@link #awaitAll()}. If the scope has {@code failed}, the results of its tasks are not verified. */
    public void awaitAll(boolean failed) {
        // Set first: a branch that opens from now on is either in this list or knows that it is late.
        methodReturned = true;
        List<BranchId> openBranches = used ? registry.openBranches() : List.of();
        List<CapturedContext> unfinished;
        boolean first;
        lock.lock();
        try {
            first = !closed;
            if (first) {
                open.forEach(task -> task.onMethodReturn(openBranches));
            }
            unfinished = await(nanosToDeadline);

        } finally {
            lock.unlock();
        }
        if (!unfinished.isEmpty()) {
            String descriptions = unfinished.stream()
                    .limit(MAX_LISTED_TASKS)
                    .map(CapturedContext::describe)
                    .collect(Collectors.joining(", "));
            registry.setRollbackOnly(
                    AbortCode.UNFINISHED_WORK,
                    "tasks on other threads were still running when the transaction timed out (" + unfinished.size()
                            + " in total): " + descriptions
                            + ". Wait for them before the method returns, raise the transaction's timeout, or"
                            + " give up atomicity by starting them in " + OptOut.METHOD
                            + ", or with GlobalTransactionContext.outside(...) instead of wrap(...)");
        }
        if (first && !failed) {
            unverified.forEach(CapturedContext::verifyResult);
            missedWork.warnIfCommitting();
        }
    }

    /**
     * Waits until only the current thread's tasks are open, and accepts no tasks afterwards. An interrupt ends the
     * wait, and the interrupt flag stays set.
     *
     * @return the tasks that are still open
     */
    List<CapturedContext> await(LongSupplier nanosLeft) {
        lock.lock();
        try {
            if (closed) {
                return List.of();
            }
            List<CapturedContext> otherTasks = otherTasks();
            long remaining = nanosLeft.getAsLong();
            while (!otherTasks.isEmpty() && remaining > 0) {
                long unused = changed.awaitNanos(Math.min(remaining, CANCEL_POLL_NANOS));
                otherTasks = otherTasks();
                remaining = nanosLeft.getAsLong();
            }
            return otherTasks;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return otherTasks();
        } finally {
            closed = true;
            lock.unlock();
        }
    }

    private List<CapturedContext> otherTasks() {
        open.removeIf(CapturedContext::isCancelled);
        return open.stream()
                .filter(task -> !task.isRunningOn(Thread.currentThread()))
                .toList();
    }
}
