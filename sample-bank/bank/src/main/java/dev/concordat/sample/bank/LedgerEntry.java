package dev.concordat.sample.bank;

import org.springframework.data.annotation.Id;

/**
 * One change to the balance of one account.
 *
 * @param key the branch that made the change
 * @param accountId the account number
 * @param amountCents the amount of the change, never zero
 */
record LedgerEntry(@Id Key key, int accountId, long amountCents) {

    /**
     * Identifies an entry by its branch, because a branch changes exactly one balance.
     *
     * @param transactionId id of the global transaction
     * @param branch id of the branch within it
     */
    record Key(String transactionId, String branch) {}
}
