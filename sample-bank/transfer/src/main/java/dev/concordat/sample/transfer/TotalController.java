package dev.concordat.sample.transfer;

import dev.concordat.participant.GlobalTransactionException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.sample.Money;
import dev.concordat.sample.Problem;
import dev.concordat.sample.ProblemException;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClientException;

/**
 * Serves the total of all banks from one snapshot, without locks. Fees do not affect it: they are TCC branches, which a
 * snapshot does not cover, and are therefore collected outside the accounts.
 */
@RestController
class TotalController {
    private final GlobalTransactionTemplate globalTemplate;
    private final GlobalTransactionOptions options;
    private final Banks banks;

    TotalController(GlobalTransactionTemplate globalTemplate, Banks banks) {
        this.globalTemplate = globalTemplate;
        // The banks are configurable. With fixed names, use @GlobalTransactional(snapshot = {"bank-a", "bank-b"}).
        this.options = GlobalTransactionOptions.DEFAULTS
                .withName("total")
                .withSnapshot(banks.names().toArray(String[]::new));
        this.banks = banks;
    }

    /** Without {@code consistent}, the sum can contain half a transfer; the parameter exists to show that. */
    @GetMapping("/total")
    Total total(@RequestParam(defaultValue = "true") boolean consistent) {
        try {
            return consistent ? globalTemplate.execute(options, transaction -> sum()) : sum();
        } catch (GlobalTransactionException | RestClientException e) {
            throw new ProblemException(new Problem(
                    HttpStatus.SERVICE_UNAVAILABLE,
                    "unavailable",
                    "Total not available",
                    "The banks could not be read; try again. " + e.getMessage()));
        }
    }

    private Total sum() {
        Money total = new Money(0);
        Money initial = new Money(0);
        for (BankClient bank : banks.all()) {
            BankClient.BankTotal part = bank.total();
            total = total.plus(Money.parse(part.total()));
            initial = initial.plus(Money.parse(part.initialTotal()));
        }
        return new Total(total, initial, total.equals(initial));
    }

    /** The sums of the current and of the opening balances, and whether they are equal. */
    record Total(Money total, Money initialTotal, boolean conserved) {}
}
