package dev.concordat.sample.transfer;

import org.springframework.data.annotation.Id;

/**
 * The record of a completed transfer, visible if and only if its global transaction is committed.
 *
 * @param transactionId id of the global transaction
 * @param debited the source account
 * @param credited the target account
 * @param amountCents the amount transferred
 * @param feeCents the fee, which the payment provider collects outside the accounts
 * @param announced whether a "transferred" event was published
 */
record Transfer(
        @Id String transactionId, String debited, String credited, long amountCents, long feeCents, boolean announced) {

    static Transfer of(String transaction, TransferOrder order, long feeCents, boolean announced) {
        return new Transfer(
                transaction,
                order.from().toString(),
                order.to().toString(),
                order.amount().cents(),
                feeCents,
                announced);
    }
}
