package dev.concordat.sample.bank;

import dev.concordat.sample.Money;
import java.util.List;

/**
 * The totals of all accounts of this bank.
 *
 * @param total sum of the current balances
 * @param initialTotal sum of the opening balances
 */
record Totals(Money total, Money initialTotal) {

    static Totals of(List<Account> accounts) {
        return new Totals(
                new Money(accounts.stream().mapToLong(Account::balanceCents).sum()),
                new Money(accounts.stream().mapToLong(Account::initialCents).sum()));
    }
}
