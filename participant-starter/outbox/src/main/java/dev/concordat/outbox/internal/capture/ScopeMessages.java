package dev.concordat.outbox.internal.capture;

import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import dev.concordat.outbox.internal.store.OutboxStore;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.spi.Enlistment;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Numbers the messages of one initiator or request, and stores those sent outside local transactions. Thread-safe. */
final class ScopeMessages {

    private int sent;
    private @Nullable OutboxStore store;
    private @Nullable BranchKey branch;

    /** Weak, because the messages refer to the scope, which is the weak key of this object. */
    private volatile WeakReference<@Nullable LocalMessages> lastLocal = new WeakReference<>(null);

    synchronized int nextNumber() {
        return ++sent;
    }

    /** Returns the messages of a local transaction, and searches for them only if the last send was in another. */
    LocalMessages localMessages(SendingTransaction transaction, Supplier<LocalMessages> search) {
        LocalMessages local = lastLocal.get();
        if (local == null || !local.isStillCurrentFor(transaction)) {
            local = search.get();
            lastLocal = new WeakReference<>(local);
        }
        return local;
    }

    /** Holds no lock while it waits for the conversation's turn, which another sender may have. */
    void store(Message message, BranchScope scope, HeldBranches held) {
        if (!held.conversation().tryStore(message, scope)) {
            storeInBranch(message, scope, held);
        }
    }

    /** The first message begins a branch, and later ones join it, which keeps them in order. */
    private synchronized void storeInBranch(Message message, BranchScope scope, HeldBranches held) {
        if (store == null || branch == null) {
            begin(message, held);
            return;
        }
        if (scope.branches().isSealed()) {
            throw Outbox.refusal("it has ended, so the message to '" + message.destination() + "' is not sent");
        }
        try {
            if (!held.rows().get().hold(store, message, branch, scope.timeLeft())) {
                throw Outbox.refusal(
                        "its branch has ended, so the message to '" + message.destination() + "' is not sent");
            }
        } catch (RuntimeException e) {
            // The branch has voted, and the message may or may not be in it.
            abort(scope, e);
            throw e;
        }
    }

    /** Stores messages whose sends have already returned, so that a failure must abort the transaction. */
    void storeAll(List<Message> messages, BranchScope scope, HeldBranches held) {
        BranchScope.Binding binding = scope.bind();
        try {
            messages.forEach(message -> store(message, scope, held));
        } catch (RuntimeException e) {
            abort(scope, e);
            throw e;
        } finally {
            binding.close();
        }
    }

    private static void abort(BranchScope scope, RuntimeException cause) {
        scope.branches()
                .setRollbackOnly(
                        AbortCode.BRANCH_REFUSED,
                        "a message could not be stored in the outbox: " + Receipts.describe(cause));
    }

    private void begin(Message message, HeldBranches held) {
        OutboxStore first = held.defaultStore();
        try (Enlistment enlistment = held.enlist()) {
            if (!held.rows().get().hold(first, message, enlistment.branch(), enlistment.timeLeft())) {
                enlistment.rolledBack();
                throw Outbox.refusal("this call is late, or a duplicate of one whose messages are already stored");
            }
            enlistment.prepared();
            store = first;
            branch = enlistment.branch();
        }
    }
}
