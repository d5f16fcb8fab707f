package dev.concordat.verification.benchmark;

import java.util.Objects;
import org.springframework.web.bind.annotation.GetMapping;
import dev.concordat.participant.tcc.TccBranch;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * An ordinary Spring service for the benchmark. It participates in a global transaction if there is one, and otherwise
 * commits locally.
 */
@SpringBootConfiguration
@EnableAutoConfiguration
@Import(Bank.AccountController.class)
public class Bank {

    public static void main(String[] arguments) {
        SpringApplication.run(Bank.class, arguments);
    }

    /** Books an amount in each of the measured ways. */
    @RestController
    static class AccountController {

        private final JdbcTemplate jdbc;

        AccountController(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/accounts/{account}/{amount}")
        @Transactional
        public void updateBalance(@PathVariable int account, @PathVariable int amount) {
            jdbc.update(Accounts.UPDATE_BALANCE, amount, account);
        }

        @GetMapping("/total")
        public long total() {
            return Objects.requireNonNull(jdbc.queryForObject("select sum(balance) from account", Long.class));
        }

        @PostMapping("/compensated/{account}/{amount}")
        @TccBranch(name = "compensated", cancel = "undo")
        @Transactional
        public void updateWithCompensation(@PathVariable int account, @PathVariable int amount) {
            jdbc.update(Accounts.UPDATE_BALANCE, amount, account);
        }

        @PostMapping("/confirmed/{account}/{amount}")
        @TccBranch(name = "confirmed", confirm = "confirm", cancel = "undo")
        @Transactional
        public void reserve(@PathVariable int account, @PathVariable int amount) {
            jdbc.update(Accounts.UPDATE_BALANCE, amount, account);
        }

        /** Stands for the write that turns a reservation into a booking. */
        void confirm(int account, int amount) {
            jdbc.update(Accounts.UPDATE_BALANCE, 0, account);
        }

        void undo(int account, int amount) {
            jdbc.update(Accounts.UPDATE_BALANCE, -amount, account);
        }
    }
}
