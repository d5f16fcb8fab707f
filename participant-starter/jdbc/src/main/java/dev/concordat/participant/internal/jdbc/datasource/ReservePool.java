package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.pool.ApplicationPool;
import dev.concordat.participant.internal.jdbc.pool.DedicatedPool;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * A small pool for the starter's own writes in a transaction that has locks. Requests that wait for those locks may have
 * all connections of the application's pool. Its local transactions join a held one, and are otherwise prepared at once.
 */
public final class ReservePool implements AutoCloseable {

    private static final int SIZE = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final DedicatedPool pool;
    private final DataSource dataSource;

    private ReservePool(String name, EnlistingDataSource bean, DataSource leaf, ApplicationPool first) {
        // A refresh may replace the pool behind a scoped proxy, together with its credentials.
        this.pool = DedicatedPool.create(
                new DedicatedPool.Settings(name, SIZE, 0, TIMEOUT),
                first,
                () -> ApplicationPool.of(leaf).orElse(first).login());
        this.dataSource = bean.withReservePool(pool);
    }

    /** Returns empty unless the DataSource participates and has one supported pool. */
    public static Optional<ReservePool> of(String name, DataSource dataSource) throws SQLException {
        if (DataSourceChain.isRouting(dataSource)
                || !DataSourceChain.isWrapperFor(dataSource, EnlistingDataSource.class)) {
            return Optional.empty();
        }
        EnlistingDataSource bean = dataSource.unwrap(EnlistingDataSource.class);
        DataSource leaf =
                DataSourceChain.leaves(name, dataSource).values().iterator().next();
        return ApplicationPool.of(leaf).map(application -> new ReservePool(name, bean, leaf, application));
    }

    public DataSource dataSource() {
        return dataSource;
    }

    @Override
    public void close() {
        pool.close();
    }
}
