package dev.concordat.participant.testapp;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** Simulates a library that the application lists as independent. Writes notes in each way that libraries do. */
public record RateLimits(DataSource dataSource, TransactionTemplate transactions) {

    public void inTemplate(String text) {
        transactions.executeWithoutResult(status -> withoutTransaction(text));
    }

    public void withoutTransaction(String text) {
        new JdbcTemplate(dataSource).update("insert into note values (?)", text);
    }

    public void byHand(String text) {
        try (Connection connection = dataSource.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("insert into note values ('" + text + "')");
            connection.commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    public void limit(Runnable work) {
        work.run();
    }
}
