package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Reply;
import java.util.concurrent.CompletableFuture;

/** Submits commands to the log. Thread-safe. Submitting never blocks. */
public interface Proposer {

    /**
     * Proposes one command. Commands that wait at the same time share an entry.
     *
     * @return the reply from applying the command on this node. The future may fail with {@link UnavailableException}
     *     or {@link OverloadedException} (no effect), or with {@link IndeterminateException}. It is never cancelled,
     *     and always completes within a time limit
     */
    CompletableFuture<Reply> submit(Command command);

    /** Like {@link #submit}, for a caller that calls {@link #flushIfOnlyCaller} next. Until then the command may be delayed. */
    default CompletableFuture<Reply> submitBeforeFlush(Command command) {
        return submit(command);
    }

    /** Signals that a caller is starting to wait and has nothing else to propose. It may block for one append. */
    default void flushIfOnlyCaller() {}

    /**
     * Like {@link #submit}, for a command that is not urgent. It may be delayed by up to {@link
     * GroupCommit#LINGER}, so that it does not need an entry of its own.
     */
    default CompletableFuture<Reply> submitWithLinger(Command command) {
        return submit(command);
    }
}
