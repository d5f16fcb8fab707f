package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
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

    private final AdmissionLimiter workload;
    private final long longest;
    private final Map<TransactionId, CompletableFuture<Decided>> watched = new ConcurrentHashMap<>();

    public DeliveryWatch(AdmissionLimiter workload) {
        this(workload, AwaitHeader.LONGEST);
    }

    DeliveryWatch(AdmissionLimiter workload, Duration longest) {
        this.workload = workload;
        this.longest = longest.toNanos();
    }

    /**
     * Starts a commit whose reply is returned once the commit has been executed, or with the current state after {@link
     * AwaitHeader#LONGEST}.
     *
     * @param commit starts the commit; its exceptions are propagated
     */
    public PendingCall<Reply> watch(TransactionId id, Supplier<PendingCall<Reply>> commit) {
        long until = System.nanoTime() + longest;
        // Register before the decision, because the participants may be faster than the caller's thread.
        CompletableFuture<Decided> end = watched.computeIfAbsent(id, fresh -> new CompletableFuture<>());
        boolean begun = false;
        try {
            Watched watching = new Watched(id, commit.get(), end, until);
            begun = true;
            return watching;
        } finally {
            if (!begun) {
                watched.remove(id, end);
            }
        }
    }

    /** Whether a caller is waiting for the transaction. */
    public boolean isWatched(TransactionId id) {
        return watched.containsKey(id);
    }

    /**
     * Reports that every participant has confirmed that it executed the commit.
     *
     * @param transaction the transaction as currently recorded in the log
     */
    public void carriedOut(Committing transaction, LogTime now) {
        end(transaction.carriedOut(now));
    }

    private void end(Decided transaction) {
        CompletableFuture<Decided> end = watched.get(transaction.id());
        if (end != null) {
            end.complete(transaction);
        }
    }

    @Override
    public void applied(List<Effect> effects, CoordinatorState after) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Completed completed) {
                end(completed.transaction());
            }
        }
    }

    @Override
    public void leading(CoordinatorState state) {}

    @Override
    public void notLeading() {}

    private final class Watched implements PendingCall<Reply> {

        private final TransactionId id;
        private final PendingCall<Reply> commit;
        private final CompletableFuture<Decided> end;
        private final long until;
        private @Nullable Reply decided;

        private Watched(TransactionId id, PendingCall<Reply> commit, CompletableFuture<Decided> end, long until) {
            this.id = id;
            this.commit = commit;
            this.end = end;
            this.until = until;
        }

        /**
         * Leaves the wait for participants to {@link #end}, because other commits of the same batch may have work to
         * do.
         */
        @Override
        public @Nullable Reply soon() {
            boolean isOver = true;
            try {
                Reply reply = commit.soon();
                decided = reply;
                isOver = reply != null && (end.isDone() || !isCommitting(reply));
                return reply != null && isOver ? last(reply) : null;
            } finally {
                if (isOver) {
                    watched.remove(id, end);
                }
            }
        }

        @Override
        public boolean isUnderWay() {
            return decided != null;
        }

        @Override
        public Reply end() {
            try {
                return last(decided == null ? commit.end() : decided);
            } finally {
                watched.remove(id, end);
            }
        }

        private static boolean isCommitting(Reply reply) {
            return reply instanceof Reply.Accepted accepted && accepted.transaction() instanceof Committing;
        }

        private Reply last(Reply reply) {
            if (reply instanceof Reply.Accepted accepted && accepted.transaction() instanceof Committing committing) {
                Decided last = end.isDone() ? end.join() : workload.whileWaiting(() -> await(committing));
                return new Reply.Accepted(last, accepted.changed());
            }
            return reply;
        }

        private Decided await(Committing decided) {
            try {
                return end.get(until - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                return decided;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return decided;
            } catch (ExecutionException e) {
                throw new IllegalStateException("what is carried out never fails", e);
            }
        }
    }
}
