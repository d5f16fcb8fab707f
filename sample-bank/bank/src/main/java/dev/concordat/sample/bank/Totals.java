package dev.concordat.sample.bank;

/**
 * The totals of all accounts of this bank.
 *
 * @param balanceCents sum of the current balances
 * @param initialCents sum of the opening balances
 */
record Totals(long balanceCents, long initialCents) {}
