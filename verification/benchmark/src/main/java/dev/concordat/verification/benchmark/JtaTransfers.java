package dev.concordat.verification.benchmark;

import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import javax.sql.DataSource;

/** Runs a transfer with a Jakarta Transactions (JTA) transaction manager. */
final class JtaTransfers {

    private final TransactionManager manager;
    private final DataSource first;
    private final DataSource second;

    JtaTransfers(TransactionManager manager, DataSource first, DataSource second) {
        this.manager = manager;
        this.first = first;
        this.second = second;
    }

    void transfer(int from, int to) throws Exception {
        manager.begin();
        try (Connection one = first.getConnection();
                Connection other = second.getConnection()) {
            Accounts.updateBalance(one, from, -1);
            Accounts.updateBalance(other, to, 1);
        } catch (Exception e) {
            manager.rollback();
            throw e;
        }
        manager.commit();
    }
}
