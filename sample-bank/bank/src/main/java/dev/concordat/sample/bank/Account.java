package dev.concordat.sample.bank;

import dev.concordat.sample.Money;
import org.springframework.data.annotation.Id;

/**
 * A stored bank account.
 *
 * @param id the account number
 * @param initialCents the opening balance
 * @param balanceCents the current balance, never negative
 */
record Account(@Id Integer id, long initialCents, long balanceCents) {

    Money balance() {
        return new Money(balanceCents);
    }
}
