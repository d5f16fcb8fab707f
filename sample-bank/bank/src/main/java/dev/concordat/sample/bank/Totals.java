package dev.concordat.sample.bank;

import java.util.List;

/**
 * The totals of all accounts of this bank.
 *
 * @param balanceCents sum of the current balances
 * @param initialCents sum of the opening balances
 */
record Totals(long balanceCents, long initialCents) {

    static Totals of(List<Account> accounts) {
        return new Totals(
                accounts.stream().mapToLong(Account::balanceCents).sum(),
                accounts.stream().mapToLong(Account::initialCents).sum());
    }
}
