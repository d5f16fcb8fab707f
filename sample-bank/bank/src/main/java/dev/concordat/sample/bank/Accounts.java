package dev.concordat.sample.bank;

import dev.concordat.protocol.TransactionHeader;
import dev.concordat.sample.Money;
import dev.concordat.sample.Problem;
import dev.concordat.sample.ProblemException;
import java.util.Optional;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Reads and changes account balances. Thread-safe; each method is one local transaction. */
@Service
class Accounts {

    private final AccountRepository accounts;
    private final JdbcAggregateTemplate aggregates;

    Accounts(AccountRepository accounts, JdbcAggregateTemplate aggregates) {
        this.accounts = accounts;
        this.aggregates = aggregates;
    }

    /**
     * Posts an amount, negative for a debit, as one branch of a global transaction. The balance and the ledger entry
     * are written atomically.
     *
     * @throws ProblemException if the account does not exist or has insufficient funds
     */
    @Transactional
    void postEntry(TransactionHeader branch, int id, Money amount) {
        if (!accounts.add(id, amount.cents())) {
            throw refusal(accounts, id);
        }
        var key = new LedgerEntry.Key(
                branch.transaction().value(), branch.branch().value());
        aggregates.insert(new LedgerEntry(key, id, amount.cents()));
    }

    /** Like {@link #postEntry}, but debits an amount that {@link Holds} has reserved. */
    @Transactional
    void debitHeld(TransactionHeader branch, int id, Money amount) {
        if (!accounts.release(id, amount.cents())) {
            throw refusal(accounts, id);
        }
        postEntry(branch, id, amount.negated());
    }

    static ProblemException refusal(AccountRepository accounts, int id) {
        return new ProblemException(
                accounts.existsById(id) ? insufficientFunds(id) : unknownAccount(Integer.toString(id)));
    }

    /**
     * Returns the account's committed balance. Waits for prepared changes, because a change that was acknowledged to a
     * client is decided but may not have been delivered here yet.
     *
     * @throws ProblemException if the account does not exist
     * @throws PessimisticLockingFailureException if a change is in doubt for longer than the lock timeout
     */
    @Transactional
    Money settledBalance(int id) {
        return balance(id, accounts.findSettledById(id));
    }

    /** Returns the account's committed balance without waiting for prepared changes. */
    @Transactional(readOnly = true)
    Money balance(int id) {
        return balance(id, accounts.findById(id));
    }

    /** Returns the sum of today's committed debits, which is zero for an unknown account. */
    @Transactional(readOnly = true)
    Money debitedToday(int id) {
        return new Money(accounts.debitedToday(id));
    }

    private static Money balance(int id, Optional<Account> account) {
        return account.map(Account::balance)
                .orElseThrow(() -> new ProblemException(unknownAccount(Integer.toString(id))));
    }

    /** Returns totals that are consistent across all banks that participate in the current global transaction. */
    @Transactional
    Totals lockedTotals() {
        return Totals.of(accounts.lockAll());
    }

    /** Returns this bank's current totals without locking. */
    @Transactional(readOnly = true)
    Totals totals() {
        return Totals.of(accounts.findAll());
    }

    static Problem unknownAccount(String id) {
        return new Problem(
                HttpStatus.NOT_FOUND,
                "account-unknown",
                "Unknown account",
                "There is no account %s at this bank; correct the number.".formatted(id));
    }

    private static Problem insufficientFunds(int id) {
        return new Problem(
                HttpStatus.CONFLICT,
                "insufficient-funds",
                "Insufficient funds",
                "Account %d has insufficient funds; send a smaller amount, or wait for a deposit.".formatted(id));
    }
}
