package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.protocol.BranchId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Determines whether the application has received the result of one task that works in its transaction. Thread-safe. */
public final class TaskResult {

    /** How a task's result reaches the application. */
    public enum Delivery {
        /** The task has no result, as with {@code execute}. The decision waits for it. */
        NONE,
        /** After the task has ended, so an open task has delivered nothing. */
        AFTER_END,
        /** Possibly before the task has ended, so only its open branches show that it is unfinished. */
        DURING_RUN,
        /** Like {@link #DURING_RUN}, to a future that the starter cannot see and that also receives a failure. */
        HIDDEN,
        /** By a Reactor pipeline, whose calls belong to no task. */
        PIPELINE
    }

    /** A task may signal its end with a latch or a DeferredResult, so its own future completes a little later. */
    static final Duration SIGNAL_TO_END = Duration.ofMillis(250);

    private final List<BranchId> branches = new ArrayList<>();
    private final List<BranchId> lateBranches = new ArrayList<>();
    private volatile Delivery delivery;
    private volatile @Nullable Future<?> future;
    private volatile @Nullable BranchId lastWrite;
    private volatile @Nullable Long endBy;
    private volatile boolean abandoned;

    TaskResult(Delivery delivery) {
        this.delivery = delivery;
    }

    Delivery delivery() {
        return delivery;
    }

    void setDelivery(Delivery actual) {
        delivery = actual;
    }

    void watch(Future<?> watched) {
        future = watched;
    }

    boolean isFutureDone() {
        Future<?> watched = future;
        return watched != null && watched.isDone();
    }

    /** Records a branch of the task or of one that it has submitted; {@code late} is whether the method has returned. */
    synchronized void addBranch(BranchId branch, boolean late) {
        branches.add(branch);
        if (late) {
            lateBranches.add(branch);
        }
    }

    /** Records the task's own latest branch; null if it can only read. */
    void setLastWrite(@Nullable BranchId branch) {
        lastWrite = branch;
    }

    void markAbandoned() {
        abandoned = true;
    }

    /** Called for an open task when the method returns, with the scope's branches that are open then. */
    synchronized void onMethodReturn(List<BranchId> open) {
        if (delivery == Delivery.AFTER_END) {
            abandoned = true;
        } else if (future != null && !isFutureDone()) {
            endBy = System.nanoTime() + SIGNAL_TO_END.toNanos();
        }
        open.stream()
                .filter(branch -> delivery == Delivery.PIPELINE || branches.contains(branch))
                .forEach(lateBranches::add);
    }

    /** Called when the task ends. A future that is done before its task can have completed it has timed out or is cancelled. */
    void onEnd() {
        Long limit = endBy;
        if ((delivery == Delivery.AFTER_END && isFutureDone()) || (limit != null && System.nanoTime() - limit > 0)) {
            abandoned = true;
        }
    }

    /** Whether the task has work that a commit would keep, although the application did not receive its result. */
    boolean hasAbandonedWork(BranchRegistry registry) {
        Future<?> watched = future;
        boolean undelivered = abandoned
                || (watched != null
                        && (watched.isCancelled() || failureOf(watched).isPresent()));
        List<BranchId> candidates;
        synchronized (this) {
            candidates = List.copyOf(undelivered ? branches : lateBranches);
        }
        return delivery != Delivery.NONE && candidates.stream().anyMatch(registry::hasWork);
    }

    /** Whether the task may have failed unseen: nothing shows that it has caught the failure of its last call. */
    boolean endsWithFailedCall(BranchRegistry registry) {
        BranchId last = lastWrite;
        return delivery == Delivery.HIDDEN && last != null && registry.calls().hasFailed(last);
    }

    /** Returns the exception of a future that has failed, without waiting. A cancellation is no failure. */
    static Optional<Throwable> failureOf(Future<?> future) {
        try {
            if (future.isDone()) {
                Object unused = future.get();
            }
        } catch (ExecutionException e) {
            return Optional.of(e.getCause() == null ? e : e.getCause());
        } catch (CancellationException cancelled) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }
}
