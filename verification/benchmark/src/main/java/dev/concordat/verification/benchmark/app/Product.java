package dev.concordat.verification.benchmark.app;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;

/** Makes the application's transactions atomic. */
interface Product {

    /** More than the callers, because Seata's phase two borrows from the application's pool. */
    int POOL_SIZE = 40;

    void runAtomically(Runnable work) throws Exception;

    default DataSource createDataSource(String url, String user, String password, boolean defaultPool)
            throws SQLException {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setUsername(user);
        pool.setPassword(password);
        if (!defaultPool) {
            pool.setMaximumPoolSize(POOL_SIZE);
            pool.setMinimumIdle(2);
        }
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
