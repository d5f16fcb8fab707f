package dev.concordat.sample.transfer;

import dev.concordat.sample.Money;
import org.jspecify.annotations.Nullable;

/**
 * A transfer that needs approval.
 *
 * @param id the id of its saga
 * @param from the account to debit
 * @param to the account to credit
 * @param amount the amount to transfer
 * @param status {@code waiting}, {@code processing}, {@code approved}, {@code rejected}, {@code expired} or {@code failed}
 * @param reason the text of a rejection or a failure
 */
record Approval(
        String id,
        String from,
        String to,
        Money amount,
        String status,
        @Nullable String reason) {

    static final String WAITING = "waiting";

    /** An approval is running, or the handlers of the decision are. */
    static final String PROCESSING = "processing";

    Approval withStatus(String newStatus) {
        return new Approval(id, from, to, amount, newStatus, reason);
    }

    TransferOrder order() {
        return new TransferOrder(
                AccountRef.parse(from).orElseThrow(), AccountRef.parse(to).orElseThrow(), amount);
    }
}
