package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets callers wait until every participant has executed a commit, so that subsequent reads see it. The leader knows
 * this as soon as the participants respond, a few entries before the log records it ({@link CompletionWatch}). Other
 * nodes learn it from the log. Thread-safe.
 */
public final class DeliveryWatch implements AppliedListener {

    private final AdmissionLimiter limiter;
    private final Map<TransactionId, CompletableFuture<Decided>> completions = new ConcurrentHashMap<>();

    public DeliveryWatch(AdmissionLimiter limiter) {
        this.limiter = limiter;
    }

    /**
     * Starts a commit whose reply is returned once the commit has been executed, or with the current state after {@link
     * AwaitHeader#LONGEST}.
     *
     * @param commit starts the commit; its exceptions are propagated
     */
    public PendingCall<Reply> watch(TransactionId id, Supplier<PendingCall<Reply>> commit) {
        long deadline = System.nanoTime() + AwaitHeader.LONGEST.toNanos();
        // Register before the decision, because the participants may be faster than the caller's thread.
        CompletableFuture<Decided> completion = completions.computeIfAbsent(id, key -> new CompletableFuture<>());
        boolean started = false;
        try {
            WatchedCall call = new WatchedCall(id, commit.get(), completion, deadline);
            started = true;
            return call;
        } finally {
            if (!started) {
                completions.remove(id, completion);
            }
        }
    }

    /** Whether a caller is waiting for the transaction. */
    public boolean isWatched(TransactionId id) {
        return completions.containsKey(id);
    }

    /**
     * Reports that every participant has confirmed that it executed the commit.
     *
     * @param transaction the transaction as currently recorded in the log
     */
    public void onExecuted(Committing transaction, LogTime now) {
        complete(transaction.withAllAcknowledged(now));
    }

    private void complete(Decided transaction) {
        CompletableFuture<Decided> completion = completions.get(transaction.id());
        if (completion != null) {
            completion.complete(transaction);
        }
    }

    @Override
    public void onApplied(List<Effect> effects, CoordinatorState after) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Completed completed) {
                complete(completed.transaction());
            }
        }
    }

    private final class WatchedCall implements PendingCall<Reply> {

        private final TransactionId id;
        private final PendingCall<Reply> commit;
        private final CompletableFuture<Decided> completion;
        private final long deadline;
        private @Nullable Reply decided;

        private WatchedCall(
                TransactionId id, PendingCall<Reply> commit, CompletableFuture<Decided> completion, long deadline) {
            this.id = id;
            this.commit = commit;
            this.completion = completion;
            this.deadline = deadline;
        }

        /**
         * Leaves the wait for participants to {@link #await}, because other commits of the same batch may have work to
         * do.
         */
        @Override
        public @Nullable Reply awaitFirstEntry() {
            boolean isComplete = true;
            try {
                Reply reply = commit.awaitFirstEntry();
                decided = reply;
                isComplete = reply != null && (completion.isDone() || !isCommitting(reply));
                return reply != null && isComplete ? finalReply(reply) : null;
            } finally {
                if (isComplete) {
                    completions.remove(id, completion);
                }
            }
        }

        @Override
        public boolean isInFlight() {
            return decided != null;
        }

        @Override
        public Reply await() {
            try {
                return finalReply(decided == null ? commit.await() : decided);
            } finally {
                completions.remove(id, completion);
            }
        }

        private static boolean isCommitting(Reply reply) {
            return reply instanceof Reply.Accepted accepted && accepted.transaction() instanceof Committing;
        }

        private Reply finalReply(Reply reply) {
            if (reply instanceof Reply.Accepted accepted && accepted.transaction() instanceof Committing committing) {
                Decided latest = completion.isDone()
                        ? completion.join()
                        : limiter.runWithoutPermits(() -> awaitExecution(committing));
                return new Reply.Accepted(latest, accepted.changed());
            }
            return reply;
        }

        private Decided awaitExecution(Committing decided) {
            try {
                return completion.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                return decided;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return decided;
            } catch (ExecutionException e) {
                throw new IllegalStateException("the delivery future cannot fail", e);
            }
        }
    }
}
