package dev.concordat.verification.benchmark.app;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.verification.support.Database;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;

/** Makes the application's transactions atomic. */
interface Product {

    void runAtomically(Runnable work) throws Exception;

    default DataSource createDataSource(Database database, int poolSize) throws SQLException {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaximumPoolSize(poolSize);
        return pool;
    }

    default TransactionOperations localTransactions(JdbcTransactionManager manager) {
        TransactionTemplate template = new TransactionTemplate(manager);
        // @Transactional names a transaction after its method.
        template.setName(Accounts.class.getName() + ".add");
        return template;
    }

    /** Returns the headers that the application must add to a call. */
    default Map<String, String> headers() {
        return Map.of();
    }
}
