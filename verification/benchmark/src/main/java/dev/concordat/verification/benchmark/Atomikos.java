package dev.concordat.verification.benchmark;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import dev.concordat.verification.support.Database;
import jakarta.transaction.SystemException;
import java.nio.file.Path;
import java.util.Properties;

/** The benchmark subject for Atomikos TransactionsEssentials, with its own pool and its default on-disk log. */
final class Atomikos implements Subject {

    private final UserTransactionManager manager = new UserTransactionManager();
    private final AtomikosDataSourceBean first;
    private final AtomikosDataSourceBean second;
    private final JtaTransfers transfers;

    Atomikos(Database first, Database second, Path directory) {
        System.setProperty("com.atomikos.icatch.log_base_dir", directory.toString());
        System.setProperty("com.atomikos.icatch.tm_unique_name", "benchmark");
        // The default of 50 would reject some of 64 callers.
        System.setProperty("com.atomikos.icatch.max_actives", "1000");
        try {
            manager.init();
        } catch (SystemException e) {
            throw new IllegalStateException(e);
        }
        this.first = pool("first", first);
        this.second = pool("second", second);
        this.transfers = new JtaTransfers(manager, this.first, this.second);
    }

    private static AtomikosDataSourceBean pool(String name, Database database) {
        Properties properties = new Properties();
        properties.setProperty("url", database.url());
        properties.setProperty("user", database.user());
        properties.setProperty("password", database.password());
        AtomikosDataSourceBean pool = new AtomikosDataSourceBean();
        pool.setUniqueResourceName(name);
        pool.setXaDataSourceClassName("org.postgresql.xa.PGXADataSource");
        pool.setXaProperties(properties);
        pool.setMinPoolSize(Pools.SIZE);
        pool.setMaxPoolSize(Pools.SIZE);
        pool.setBorrowConnectionTimeout(Pools.TIMEOUT_SECONDS);
        return pool;
    }

    @Override
    public void transfer(int from, int to) throws Exception {
        transfers.transfer(from, to);
    }

    @Override
    public void close() {
        first.close();
        second.close();
        manager.close();
    }
}
