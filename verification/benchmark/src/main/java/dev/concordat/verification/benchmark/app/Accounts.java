package dev.concordat.verification.benchmark.app;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;

/** The accounts of one database. */
record Accounts(TransactionOperations transactions, JdbcTemplate jdbc) {

    void add(int account, int amount) {
        transactions.executeWithoutResult(
                status -> jdbc.update("update account set balance = balance + ? where id = ?", amount, account));
    }
}
