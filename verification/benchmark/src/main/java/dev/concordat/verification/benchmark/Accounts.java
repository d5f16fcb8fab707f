package dev.concordat.verification.benchmark;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The account table and the work of one branch, which is the same for every subject: updating one row. */
final class Accounts {

    /** Large enough that two callers rarely update the same account. */
    static final int COUNT = 10_000;

    static final String UPDATE_BALANCE = "update account set balance = balance + ? where id = ?";

    private Accounts() {}

    static Database fill(Database database) {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("create table account (id int primary key, balance bigint not null)");
            statement.execute(IntStream.rangeClosed(1, COUNT)
                    .mapToObj(id -> "(" + id + ", 0)")
                    .collect(Collectors.joining(",", "insert into account values ", "")));
            return database;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static boolean isOnMariaDb(Database database) {
        return database.url().startsWith("jdbc:mariadb:");
    }

    static int randomId() {
        return 1 + ThreadLocalRandom.current().nextInt(COUNT);
    }

    static void updateBalance(Connection connection, int account, int amount) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(UPDATE_BALANCE)) {
            statement.setInt(1, amount);
            statement.setInt(2, account);
            if (statement.executeUpdate() != 1) {
                throw new IllegalStateException("there is no account " + account);
            }
        }
    }

    /** Waits until all balances sum to zero, which holds once all decisions are delivered, or throws an exception. */
    static void awaitBalance(Database first, Database second) {
        await("all balances sum to zero")
                .atMost(Duration.ofMinutes(1))
                .until(() -> sum(first) + sum(second), total -> total == 0);
    }

    /** Returns the sum of all balances. */
    static long sum(Database database) {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                var rows = statement.executeQuery("select sum(balance) from account")) {
            rows.next();
            return rows.getLong(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
