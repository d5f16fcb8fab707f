package dev.concordat.outbox.internal.capture;

import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import dev.concordat.outbox.internal.store.OutboxStore;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.spi.Enlistment;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DuplicateKeyException;

/** Numbers the messages of one initiator or request, and stores those sent outside local transactions. Thread-safe. */
final class ScopeMessages {

    private int sent;
    private @Nullable OutboxStore store;
    private @Nullable BranchKey branch;

    synchronized int nextNumber() {
        return ++sent;
    }

    /** The first message begins a branch, and later ones join it, which keeps them in order. */
    synchronized void store(Message message, BranchScope scope, HeldBranches held) {
        if (store == null || branch == null) {
            begin(message, held);
            return;
        }
        if (scope.branches().isSealed()) {
            throw Outbox.refusal("it has ended, so the message to '" + message.destination() + "' is not sent");
        }
        try {
            store.insertHeld(message, branch, scope.timeLeft());
        } catch (RuntimeException e) {
            // The branch has voted, and the message may or may not be in it.
            scope.branches()
                    .setRollbackOnly(
                            "branch-refused", "a message could not be stored in the outbox: " + Receipts.describe(e));
            throw e;
        }
    }

    private void begin(Message message, HeldBranches held) {
        OutboxStore first = held.stores().all().stream()
                .findFirst()
                .orElseThrow(() -> Outbox.refusal(
                        "the outbox has no database for the message. It needs a DataSource that participates"));
        try (Enlistment enlistment = held.enlist()) {
            try {
                first.insertHeld(message, enlistment.branch(), enlistment.timeLeft());
            } catch (DuplicateKeyException e) {
                enlistment.rolledBack();
                throw Outbox.refusal("this call is a duplicate of one whose messages are already stored");
            }
            enlistment.prepared();
            store = first;
            branch = enlistment.branch();
        }
    }
}
