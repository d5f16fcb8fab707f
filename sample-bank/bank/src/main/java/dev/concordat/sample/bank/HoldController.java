package dev.concordat.sample.bank;

import dev.concordat.protocol.TransactionHeader;
import dev.concordat.sample.Money;
import dev.concordat.sample.Problem;
import dev.concordat.sample.ProblemException;
import dev.concordat.sample.bank.AccountController.EntryRequest;
import org.springframework.context.annotation.Profile;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Lets a saga reserve funds, and debit them later. */
@RestController
@Profile("approvals")
class HoldController {

    private final Holds holds;
    private final Accounts accounts;

    HoldController(Holds holds, Accounts accounts) {
        this.holds = holds;
        this.accounts = accounts;
    }

    /** Requires a global transaction, because nothing else would release the hold. */
    @PostMapping(path = "/accounts/{id}/holds", headers = TransactionHeader.NAME)
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void hold(@PathVariable String id, @RequestBody EntryRequest request) {
        holds.hold(AccountController.number(id), positiveAmount(request).cents());
    }

    @PostMapping("/accounts/{id}/held-debits")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void debitHeld(
            @PathVariable String id,
            @RequestBody EntryRequest request,
            @RequestHeader(TransactionHeader.NAME) String header) {
        accounts.debitHeld(AccountController.branch(header), AccountController.number(id), positiveAmount(request));
    }

    private static Money positiveAmount(EntryRequest request) {
        Money amount = AccountController.amount(request);
        if (!amount.isPositive()) {
            throw new ProblemException(Problem.invalidRequest("amount: must be more than zero"));
        }
        return amount;
    }
}
