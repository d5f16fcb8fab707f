package dev.concordat.sample.transfer;

import org.springframework.data.annotation.Id;

/**
 * The record of a completed transfer, visible if and only if its global transaction is committed.
 *
 * @param transactionId id of the global transaction
 * @param debited the source account
 * @param credited the target account
 * @param amountCents the amount transferred
 */
record Transfer(@Id String transactionId, String debited, String credited, long amountCents) {

    static Transfer of(String transaction, TransferOrder order) {
        return new Transfer(
                transaction,
                order.from().toString(),
                order.to().toString(),
                order.amount().cents());
    }
}
