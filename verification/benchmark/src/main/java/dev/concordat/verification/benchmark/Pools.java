package dev.concordat.verification.benchmark;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.verification.support.Database;

/** Creates connection pools, with the same size for every subject. */
final class Pools {

    static final int SIZE = 20;
    static final int TIMEOUT_SECONDS = 30;

    private Pools() {}

    static HikariDataSource of(Database database) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaximumPoolSize(SIZE);
        pool.setConnectionTimeout(TIMEOUT_SECONDS * 1_000L);
        return pool;
    }
}
