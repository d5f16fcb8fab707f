package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.CommitGate;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Reply;
import java.util.concurrent.CompletableFuture;

/** Holds back the leader's own commits for a cut before they are batched, so that other commands do not wait in their entries. */
public record GatedProposer(Proposer proposer, CommitGate gate) implements Proposer {

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        return gate.holds(command) ? gate.whenOpen(() -> proposer.submit(command)) : proposer.submit(command);
    }

    @Override
    public CompletableFuture<Reply> submitBeforeFlush(Command command) {
        return gate.holds(command) ? submit(command) : proposer.submitBeforeFlush(command);
    }

    @Override
    public void flushIfOnlyCaller() {
        proposer.flushIfOnlyCaller();
    }

    @Override
    public CompletableFuture<Reply> submitWithLinger(Command command) {
        return proposer.submitWithLinger(command);
    }
}
