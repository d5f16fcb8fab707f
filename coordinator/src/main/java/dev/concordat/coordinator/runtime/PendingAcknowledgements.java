package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Reply;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks acknowledgements on their way to the log. A cut cannot wait for them there: they may share an entry that it holds back. Thread-safe. */
public final class PendingAcknowledgements {

    private final Set<Command> pending = ConcurrentHashMap.newKeySet();

    /** Whether the branch has executed its decision, and the acknowledgement is being appended. */
    public boolean contains(Command.Acknowledge acknowledgement) {
        return pending.contains(acknowledgement);
    }

    /** Returns a proposer whose acknowledgements are tracked. */
    public Proposer tracking(Proposer proposer) {
        return new Proposer() {
            @Override
            public CompletableFuture<Reply> submit(Command command) {
                return track(command, proposer.submit(command));
            }

            @Override
            public CompletableFuture<Reply> submitWithLinger(Command command) {
                return track(command, proposer.submitWithLinger(command));
            }
        };
    }

    private CompletableFuture<Reply> track(Command command, CompletableFuture<Reply> reply) {
        if (command instanceof Command.Acknowledge) {
            pending.add(command);
            var unused = reply.whenComplete((value, failure) -> pending.remove(command));
        }
        return reply;
    }
}
