package dev.concordat.sample.transfer;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.sample.Money;
import dev.concordat.sample.ProblemException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClientException;

/**
 * Limits what a customer, who owns the same account number at every bank, sends per day. No single database can enforce that, so a global lock serializes the customer's transfers. Thread-safe.
 */
@Component
@ConditionalOnProperty("transfer.daily-limit")
class DailyLimit {

    private final Banks banks;
    private final Money limit;
    private final boolean locking;

    /** Without {@code locking}, concurrent transfers exceed the limit; the switch exists to show that. */
    DailyLimit(
            Banks banks,
            @Value("${transfer.daily-limit}") String limit,
            @Value("${transfer.daily-limit-lock:true}") boolean locking) {
        this.banks = banks;
        this.limit = Money.parse(limit);
        this.locking = locking;
    }

    /**
     * Checks the order within the current global transaction.
     *
     * @throws ProblemException if it exceeds the limit, or if the limit cannot be checked
     */
    void check(TransferOrder order) {
        int customer = order.from().number();
        try {
            if (locking) {
                // Held until the transfer has finished in every database, so the next holder sees its debit.
                GlobalTransactionContext.lock("customer:" + customer);
            }
            Money total = banks.all().stream()
                    .map(bank -> Money.parse(bank.debits(customer).today()))
                    .reduce(order.amount(), Money::plus);
            if (total.cents() > limit.cents()) {
                throw new ProblemException(Problems.dailyLimitExceeded(customer, limit));
            }
        } catch (TransientDataAccessException | RestClientException e) {
            throw new ProblemException(Problems.aborted("the daily limit could not be checked"));
        }
    }
}
