package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Finished;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Lets callers on any node wait until every branch of a decided transaction has ended. */
public final class CompletionWatch implements AppliedListener {

    private final StateView states;
    private final BooleanSupplier hasRemoteCallers;
    private final Map<TransactionId, CompletableFuture<Finished>> completions = new ConcurrentHashMap<>();

    /**
     * Creates a watch that takes callers on other nodes into account.
     *
     * @param hasRemoteCallers whether other nodes forward requests to this node
     */
    public CompletionWatch(StateView states, BooleanSupplier hasRemoteCallers) {
        this.hasRemoteCallers = hasRemoteCallers;
        this.states = states;
    }

    /**
     * Blocks the calling thread until the transaction has completed.
     *
     * @param timeout the maximum time to wait
     * @return the completed transaction, or its latest state if the wait timed out
     */
    public Decided await(Decided transaction, Duration timeout) {
        if (transaction instanceof Finished || timeout.isZero()) {
            return transaction;
        }
        CompletableFuture<Finished> completion =
                completions.computeIfAbsent(transaction.id(), id -> new CompletableFuture<>());
        try {
            // It may have completed before we began to watch.
            return latest(transaction) instanceof Finished finished
                    ? finished
                    : completion.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return latest(transaction);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return latest(transaction);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a completion never fails", e);
        } finally {
            // Another waiter for the same transaction keeps its future, and reads the state when it times out.
            completions.remove(transaction.id(), completion);
        }
    }

    /** Whether a caller is waiting on this node, or may be waiting on another node. */
    public boolean hasWaiters() {
        return !completions.isEmpty() || hasRemoteCallers.getAsBoolean();
    }

    private Decided latest(Decided fallback) {
        return states.applied().table().find(fallback.id()) instanceof Decided decided ? decided : fallback;
    }

    @Override
    public void onApplied(List<Effect> effects, CoordinatorState after) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Completed completed) {
                CompletableFuture<Finished> completion =
                        completions.remove(completed.transaction().id());
                if (completion != null) {
                    completion.completeAsync(completed::transaction);
                }
            }
        }
    }
}
