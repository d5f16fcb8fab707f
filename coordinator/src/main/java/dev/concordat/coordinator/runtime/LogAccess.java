package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Blocking use of the log that outlasts a change of leader: asks again as {@link RetryPlan} says. */
public final class LogAccess {

    private final ReplicatedLog log;
    private final Proposer proposer;
    private final Duration patience;

    /**
     * @param patience how long a call keeps trying while there is no leader
     */
    public LogAccess(ReplicatedLog log, Proposer proposer, Duration patience) {
        this.log = log;
        this.proposer = proposer;
        this.patience = patience;
    }

    /**
     * Applies a command.
     *
     * @throws UnavailableException nothing happened
     * @throws OverloadedException nothing happened
     * @throws NoRoomException nothing happened
     * @throws IndeterminateException it may have happened
     */
    public Reply apply(Command command) {
        return begin(command).end();
    }

    /** The same without waiting. */
    PendingCall<Reply> begin(Command command) {
        return new Submitted(command, proposer.submit(command), new RetryPlan(System.nanoTime(), patience));
    }

    private final class Submitted implements PendingCall<Reply> {

        private final Command command;
        private final RetryPlan plan;
        private @Nullable CompletableFuture<Reply> first;

        private Submitted(Command command, CompletableFuture<Reply> first, RetryPlan plan) {
            this.command = command;
            this.first = first;
            this.plan = plan;
        }

        /** What becomes of a failure is for {@link #end} to say, which may try again. */
        @Override
        public @Nullable Reply soon() {
            CompletableFuture<Reply> begun = first;
            if (begun == null) {
                return null;
            }
            try {
                return answer(hurried(begun));
            } catch (ExecutionException e) {
                return null;
            }
        }

        @Override
        public Reply end() {
            return persist(plan, () -> {
                CompletableFuture<Reply> begun = first;
                first = null;
                return hurried(begun == null ? proposer.submit(command) : begun);
            });
        }

        private CompletableFuture<Reply> hurried(CompletableFuture<Reply> attempt) {
            if (!attempt.isDone()) {
                proposer.hurry();
            }
            return attempt;
        }
    }

    /**
     * A state that contains everything acknowledged before this call.
     *
     * @throws UnavailableException there is no leader to be sure of that
     */
    public CoordinatorState read() {
        try {
            return persist(
                    new RetryPlan(System.nanoTime(), patience),
                    () -> log.read().copy().orTimeout(patience.multipliedBy(4).toMillis(), TimeUnit.MILLISECONDS));
        } catch (IndeterminateException e) {
            throw new UnavailableException("could not read state that is confirmed to be up to date", e);
        }
    }

    /** This node's own state, at once. */
    public CoordinatorState applied() {
        return log.applied();
    }

    /** Address of the node that leads, as this node knows it now; null if it does not. */
    @Nullable
    String leader() {
        String leader = log.status().leader();
        ClusterNode node = leader == null ? null : log.applied().nodes().find(leader);
        return node == null ? null : node.url();
    }

    /** The same if it is another node. */
    @Nullable
    String otherLeader() {
        LogStatus status = log.status();
        return status.node().equals(status.leader()) ? null : leader();
    }

    /** @param attempt whose futures end by themselves: a clock for each caller costs as much as all the rest of waiting */
    private <T> T persist(RetryPlan plan, Supplier<CompletableFuture<T>> attempt) {
        while (true) {
            RuntimeException failure;
            try {
                return answer(attempt.get());
            } catch (ExecutionException e) {
                failure = known(e.getCause());
            }
            pause(plan.afterFailure(failure, System.nanoTime()));
        }
    }

    private static <T> T answer(CompletableFuture<T> attempt) throws ExecutionException {
        try {
            return attempt.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IndeterminateException("interrupted while waiting for the log", e);
        }
    }

    static RuntimeException known(@Nullable Throwable cause) {
        return cause instanceof UnavailableException
                        || cause instanceof OverloadedException
                        || cause instanceof NoRoomException
                        || cause instanceof IndeterminateException
                ? (RuntimeException) cause
                : GroupCommit.translate(cause);
    }

    private static void pause(Duration length) {
        try {
            Thread.sleep(length);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IndeterminateException("interrupted while waiting for a leader", e);
        }
    }
}
