package dev.concordat.verification.benchmark.app;

import java.util.List;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves one side of a transfer. */
@RestController
class AccountController {

    private final Accounts accounts;

    AccountController(List<Accounts> accountsByDatabase) {
        this.accounts = accountsByDatabase.getFirst();
    }

    @PostMapping("/accounts/{account}/{amount}")
    void add(@PathVariable int account, @PathVariable int amount) {
        accounts.add(account, amount);
    }
}
