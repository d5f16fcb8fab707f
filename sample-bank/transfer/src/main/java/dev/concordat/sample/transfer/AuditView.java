package dev.concordat.sample.transfer;

import dev.concordat.sample.Money;

/**
 * The result of an audit across all banks.
 *
 * @param total sum of the current balances
 * @param initialTotal sum of the opening balances
 * @param conserved whether the two sums are equal
 * @param prepared number of prepared transactions in all the sample's databases
 * @param transfers number of committed transfers
 */
record AuditView(Money total, Money initialTotal, boolean conserved, long prepared, long transfers) {}
