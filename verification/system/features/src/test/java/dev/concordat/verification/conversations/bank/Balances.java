package dev.concordat.verification.conversations.bank;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Counts the postings to each account. */
@RestController
public class Balances {

    private final JdbcClient jdbc;
    private final JdbcTemplate template;

    Balances(JdbcClient jdbc, JdbcTemplate template) {
        this.jdbc = jdbc;
        this.template = template;
    }

    @PostMapping("/accounts/{account}")
    @Transactional
    public void post(@PathVariable("account") int account) {
        jdbc.sql("update account set postings = postings + 1 where id = ?")
                .param(account)
                .update();
    }

    @PostMapping("/prepared/accounts/{account}")
    public void postWithoutTransaction(@PathVariable("account") int account) {
        // A call within the object bypasses the transaction's proxy.
        post(account);
    }

    @PostMapping("/plain/accounts/{account}")
    public void postByPlainStatement(@PathVariable("account") int account) {
        template.update("update account set postings = postings + 1 where id = " + account);
    }
}
