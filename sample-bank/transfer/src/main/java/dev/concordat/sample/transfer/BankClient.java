package dev.concordat.sample.transfer;

import dev.concordat.sample.Money;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.service.annotation.GetExchange;
import org.springframework.web.service.annotation.PostExchange;

/** HTTP client interface for a bank. */
interface BankClient {

    /** Posts an amount, negative for a debit, as a branch of the current global transaction. */
    @PostExchange("/accounts/{number}/entries")
    void postEntry(@PathVariable int number, @RequestBody Entry entry);

    /** Reserves an amount, as a step of the current saga. */
    @PostExchange("/accounts/{number}/holds")
    void hold(@PathVariable int number, @RequestBody Entry entry);

    /** Debits a reserved amount, as a branch of the current saga. */
    @PostExchange("/accounts/{number}/held-debits")
    void debitHeld(@PathVariable int number, @RequestBody Entry entry);

    /** Returns the committed debits of an account. */
    @GetExchange("/accounts/{number}/debits")
    Debits debits(@PathVariable int number);

    /**
     * Returns the totals of all accounts. If {@code locked} and within a global transaction, they are consistent across
     * all banks. The transaction {@code except} is not counted as prepared.
     */
    @GetExchange("/audit")
    BankAudit audit(@RequestParam boolean locked, @RequestParam String except);

    /** Returns the sum of all balances, without locks. */
    @GetExchange("/total")
    BankTotal total();

    /** The sums of the current and of the opening balances, as text. */
    record BankTotal(String total, String initialTotal) {}

    /**
     * The request body for a balance change.
     *
     * @param amount the amount to add
     */
    record Entry(Money amount) {}

    /**
     * The debits of an account.
     *
     * @param today the sum since midnight, as text
     */
    record Debits(String today) {}

    /**
     * The totals of one bank, with amounts as text.
     *
     * @param total sum of the current balances
     * @param initialTotal sum of the opening balances
     * @param prepared number of prepared transactions
     */
    record BankAudit(String total, String initialTotal, long prepared) {}
}
