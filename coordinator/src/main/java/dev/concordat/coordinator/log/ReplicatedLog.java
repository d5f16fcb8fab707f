package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A log of commands that all nodes apply in the same order, and the resulting state. Thread-safe.
 *
 * <p>Futures always complete within a time limit, and only with a result, a {@link LogRefusedException} or a {@link
 * LogIndeterminateException}. Their dependents never run on the thread that applies entries.
 *
 * <p>Not promised: an order among concurrent appends; that an append which ended without its replies was applied only
 * once (commands are idempotent); that a state returned by {@link #applied()} is recent.
 */
public interface ReplicatedLog extends AutoCloseable {

    /**
     * Appends the commands as one entry, at most {@link EntryCodec#MAX_COMMANDS} and {@link EntryCodec#MAX_BYTES}.
     *
     * @return the replies in the order of the commands, once the entry has been applied on this node
     * @throws IllegalArgumentException if there is no command
     */
    CompletableFuture<List<Reply>> append(List<Command> commands);

    /** Like {@link #append}, for a caller that waits for the replies anyway. It may block until the future is complete. */
    default CompletableFuture<List<Reply>> appendAndWait(List<Command> commands) {
        return append(commands);
    }

    /**
     * Performs a linearizable read: the state contains everything that any node acknowledged before this call. Fails
     * only with {@link LogRefusedException}.
     */
    CompletableFuture<CoordinatorState> read();

    /** Returns the state applied on this node, which may lag arbitrarily behind the other nodes. */
    CoordinatorState applied();

    /**
     * Whether other nodes have recently forwarded requests to this node. Their callers may be waiting for its next
     * entries.
     */
    default boolean hasForwardedRequests() {
        return false;
    }

    /** Returns {@link LogStatus#ready} of the current status, at less cost. */
    default boolean isReadyLeader() {
        return status().ready();
    }

    /** Returns this node's view of the cluster. Never waits for another node. */
    LogStatus status();

    /**
     * Writes a snapshot now and drops the entries that it replaces. Blocks until it is durable.
     *
     * @return index of the last entry contained in the newest snapshot
     * @throws LogRefusedException if none could be written
     */
    long takeSnapshot();

    /** Stops this node after a final snapshot. Pending appends fail as indeterminate. */
    @Override
    void close();
}
