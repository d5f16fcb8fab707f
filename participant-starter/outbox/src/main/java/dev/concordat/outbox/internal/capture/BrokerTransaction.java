package dev.concordat.outbox.internal.capture;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A transaction on a broker's client, such as Kafka's {@code executeInTransaction}. The broker never sees its messages, so its
 * rollback must withhold them here. One that began outside the global transaction ends too late for that. Thread-safe.
 */
public final class BrokerTransaction {

    private final Outbox outbox;
    private final @Nullable BranchScope scope;
    private final List<Message> buffered = new ArrayList<>();
    private final List<BooleanSupplier> withdrawals = new ArrayList<>();

    BrokerTransaction(Outbox outbox, @Nullable BranchScope scope) {
        this.outbox = outbox;
        this.scope = scope;
    }

    /** Adds a message to this transaction and to the current global one, and returns it. */
    public synchronized Message send(Outbox.Encoder encoder) {
        if (scope == null || !scope.equals(BranchScope.current().orElse(null))) {
            return outbox.send(encoder);
        }
        Message message = outbox.encode(scope, encoder);
        LocalMessages local = outbox.localMessages(scope);
        if (local == null) {
            buffered.add(message);
        } else {
            local.add(message);
            withdrawals.add(() -> local.withdraw(message));
        }
        return message;
    }

    /** Stores the messages that no local transaction stores. */
    public synchronized void commit() {
        if (scope != null && !buffered.isEmpty()) {
            outbox.hold(scope, buffered);
        }
    }

    /** Drops the messages, or aborts the global transaction if a local one has already stored some. */
    public synchronized void rollback() {
        for (BooleanSupplier withdrawal : withdrawals) {
            if (!withdrawal.getAsBoolean() && scope != null) {
                scope.branches()
                        .setRollbackOnly(
                                AbortCode.ROLLED_BACK,
                                "a broker's transaction was rolled back after a local transaction inside it had stored its messages");
            }
        }
    }
}
