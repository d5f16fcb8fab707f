package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.LogRefusedException.Reason;
import dev.concordat.coordinator.log.Replica;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.internal.Sleep;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftClientReply;
import org.jspecify.annotations.Nullable;

/**
 * Performs linearizable reads in batches. Reads that arrive while a confirmation from the leader is in flight share the
 * next one, because a confirmation is valid only for reads that began before it was requested.
 */
final class LinearizableReader {

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

    private final EntrySender sender;
    private final Replica replica;
    private final Duration timeout;
    private final Executor executor;

    private @Nullable CompletableFuture<CoordinatorState> nextBatch;
    private boolean draining;

    LinearizableReader(EntrySender sender, Replica replica, Duration timeout, Executor executor) {
        this.sender = sender;
        this.replica = replica;
        this.timeout = timeout;
        this.executor = executor;
    }

    synchronized CompletableFuture<CoordinatorState> read() {
        CompletableFuture<CoordinatorState> batch = nextBatch;
        if (batch == null) {
            batch = new CompletableFuture<>();
            nextBatch = batch;
        }
        if (!draining) {
            draining = true;
            executor.execute(this::drainPendingReads);
        }
        // Return a copy, so that one caller's completing or cancelling it does not affect the others.
        return batch.copy();
    }

    private void drainPendingReads() {
        for (@Nullable CompletableFuture<CoordinatorState> batch = takeBatch(); batch != null; batch = takeBatch()) {
            CompletableFuture<CoordinatorState> current = batch;
            try {
                confirmRead();
                CoordinatorState state = replica.applied().state();
                completeAsync(() -> current.complete(state));
            } catch (RuntimeException | Error e) {
                // Catch everything: the next batch must be processed regardless of this failure.
                completeAsync(() -> current.completeExceptionally(e));
            }
        }
    }

    /** Completes a batch on another thread, unless the log is closing. */
    private void completeAsync(Runnable completion) {
        try {
            executor.execute(completion);
        } catch (RejectedExecutionException closing) {
            completion.run();
        }
    }

    private synchronized @Nullable CompletableFuture<CoordinatorState> takeBatch() {
        @Nullable CompletableFuture<CoordinatorState> batch = nextBatch;
        nextBatch = null;
        draining = batch != null;
        return batch;
    }

    /** Blocks until this node has applied everything that the leader had committed at the time of the request. */
    private void confirmRead() {
        Deadline deadline = Deadline.after(timeout);
        while (true) {
            @Nullable Throwable problem = tryConfirmRead(deadline);
            if (problem == null) {
                return;
            }
            if (deadline.isExpired() || problem instanceof InterruptedException) {
                throw new LogRefusedException(Reason.NO_LEADER, "no leader confirmed the read in time", problem);
            }
        }
    }

    private @Nullable Throwable tryConfirmRead(Deadline deadline) {
        try {
            if (sender.isUnreadyLeader()) {
                Thread.sleep(RETRY_INTERVAL);
                return new IllegalStateException("this leader is not ready yet");
            }
            RaftClientReply reply = sender.read(deadline);
            if (reply.isSuccess()) {
                return null;
            }
            Thread.sleep(RETRY_INTERVAL);
            return reply.getException() == null ? new IllegalStateException("the read failed") : reply.getException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return e;
        } catch (IOException | ExecutionException | TimeoutException | RuntimeException e) {
            // Avoids a busy loop, because a closed log fails every read immediately.
            Sleep.unlessInterrupted(RETRY_INTERVAL);
            return e;
        }
    }
}
