package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Blocking access to the log that survives a leader change, by retrying according to a {@link RetryPlan}. */
public final class LogAccess {

    private final ReplicatedLog log;
    private final Proposer proposer;
    private final Duration timeout;

    /**
     * Creates the access to a log.
     *
     * @param timeout how long a call keeps retrying while there is no leader
     */
    public LogAccess(ReplicatedLog log, Proposer proposer, Duration timeout) {
        this.log = log;
        this.proposer = proposer;
        this.timeout = timeout;
    }

    /**
     * Applies a command.
     *
     * @throws UnavailableException if the log is unavailable; the command had no effect
     * @throws LevelTooLowException if the feature level is too low for the command, even after a {@link LevelWait}
     * @throws OverloadedException if a load limit is reached; the command had no effect
     * @throws InsufficientSpaceException if disk space or memory is low; the command had no effect
     * @throws IndeterminateException if the command may have been applied
     */
    public Reply apply(Command command) {
        return begin(command).await();
    }

    /** Like {@link #apply}, for a command that is not urgent; see {@link Proposer#submitWithLinger}. */
    Reply applyWithLinger(Command command) {
        return new PendingCommand(command, proposer.submitWithLinger(command)).await();
    }

    /** Starts {@link #apply} without blocking. */
    PendingCall<Reply> begin(Command command) {
        return new PendingCommand(command, proposer.submitBeforeFlush(command));
    }

    private final class PendingCommand implements PendingCall<Reply> {

        private final Command command;
        private RetryPlan plan = new RetryPlan(System.nanoTime(), timeout);
        private @Nullable CompletableFuture<Reply> firstAttempt;

        private PendingCommand(Command command, CompletableFuture<Reply> firstAttempt) {
            this.command = command;
            this.firstAttempt = firstAttempt;
        }

        /** Leaves a failure to {@link #await}, which may retry. */
        @Override
        public @Nullable Reply awaitFirstEntry() {
            CompletableFuture<Reply> attempt = firstAttempt;
            if (attempt == null) {
                return null;
            }
            try {
                return awaitResult(flushIfPending(attempt));
            } catch (ExecutionException e) {
                return null;
            }
        }

        @Override
        public Reply await() {
            requireLevel(FeatureLevels.neededBy(command));
            if (wasRejectedForLevel()) {
                // That attempt had no effect, and the wait for the level may have used up the plan's time.
                firstAttempt = null;
                plan = new RetryPlan(System.nanoTime(), timeout);
            }
            return withRetries(plan, () -> {
                CompletableFuture<Reply> attempt = firstAttempt;
                firstAttempt = null;
                return flushIfPending(attempt == null ? proposer.submit(command) : attempt);
            });
        }

        private boolean wasRejectedForLevel() {
            return firstAttempt != null
                    && firstAttempt.state() == Future.State.FAILED
                    && firstAttempt.exceptionNow() instanceof LevelTooLowException;
        }

        private CompletableFuture<Reply> flushIfPending(CompletableFuture<Reply> attempt) {
            if (!attempt.isDone()) {
                proposer.flushIfOnlyCaller();
            }
            return attempt;
        }
    }

    /**
     * Performs a linearizable read: the state contains everything acknowledged before this call.
     *
     * @throws UnavailableException if there is no leader to confirm that
     */
    public CoordinatorState read() {
        try {
            return withRetries(
                    new RetryPlan(System.nanoTime(), timeout),
                    () -> log.read().copy().orTimeout(timeout.multipliedBy(4).toMillis(), TimeUnit.MILLISECONDS));
        } catch (IndeterminateException e) {
            throw new UnavailableException("could not read state that is confirmed to be up to date", e);
        }
    }

    /** Returns the state applied on this node without blocking. */
    public CoordinatorState applied() {
        return log.applied();
    }

    /** Whether this node believes that it leads, so that its applied state is most likely current. */
    boolean isLeader() {
        return log.isReadyLeader();
    }

    /** Whether the feature level is active. Waits for that of a cluster that has just started. */
    boolean isLevelActive(int level) {
        // The applied level is also low on a node that has no leader or is catching up. The read then fails or waits.
        return level <= applied().nodes().level()
                || level <= read().nodes().level()
                || LevelWait.await(level, () -> applied().nodes(), timeout);
    }

    void requireLevel(int level) {
        if (!isLevelActive(level)) {
            throw new LevelTooLowException(level, applied().nodes());
        }
    }

    /** Returns the URL of the leader as currently known to this node, or null if it is unknown. */
    @Nullable
    String leaderUrl() {
        String leader = log.status().leader();
        ClusterNode node = leader == null ? null : log.applied().nodes().find(leader);
        return node == null ? null : node.url();
    }

    /** Returns the URL of the leader if that is another node, otherwise null. */
    @Nullable
    String remoteLeaderUrl() {
        LogStatus status = log.status();
        return status.node().equals(status.leader()) ? null : leaderUrl();
    }

    /**
     * Repeats the attempt according to the plan.
     *
     * @param attempt supplies futures that time out on their own. A timer per caller would cost as much as all the rest
     *     of the wait
     */
    private <T> T withRetries(RetryPlan plan, Supplier<CompletableFuture<T>> attempt) {
        while (true) {
            RuntimeException failure;
            try {
                return awaitResult(attempt.get());
            } catch (ExecutionException e) {
                failure = translate(e.getCause());
            }
            sleep(plan.afterFailure(failure, System.nanoTime()));
        }
    }

    private static <T> T awaitResult(CompletableFuture<T> attempt) throws ExecutionException {
        try {
            return attempt.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IndeterminateException("interrupted while waiting for the log", e);
        }
    }

    static RuntimeException translate(@Nullable Throwable cause) {
        return cause instanceof UnavailableException
                        || cause instanceof OverloadedException
                        || cause instanceof InsufficientSpaceException
                        || cause instanceof IndeterminateException
                ? (RuntimeException) cause
                : GroupCommit.translate(cause);
    }

    private static void sleep(Duration duration) {
        try {
            Thread.sleep(duration);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IndeterminateException("interrupted while waiting for a leader", e);
        }
    }
}
