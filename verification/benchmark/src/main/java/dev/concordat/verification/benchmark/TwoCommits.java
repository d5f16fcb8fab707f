package dev.concordat.verification.benchmark;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.SQLException;

/** A non-atomic subject with two independent commits. A crash between them loses money. */
final class TwoCommits implements Subject {

    private final HikariDataSource first;
    private final HikariDataSource second;

    TwoCommits(Database first, Database second) {
        this.first = Pools.of(first);
        this.second = Pools.of(second);
    }

    @Override
    public void transfer(int from, int to) throws SQLException {
        book(first, from, -1);
        book(second, to, 1);
    }

    private static void book(HikariDataSource pool, int account, int amount) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            Accounts.updateBalance(connection, account, amount);
            connection.commit();
        }
    }

    @Override
    public void close() {
        first.close();
        second.close();
    }
}
