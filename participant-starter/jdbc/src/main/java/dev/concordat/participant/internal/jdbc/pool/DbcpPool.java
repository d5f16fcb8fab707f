package dev.concordat.participant.internal.jdbc.pool;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.commons.dbcp2.ConnectionFactory;
import org.apache.commons.dbcp2.DriverConnectionFactory;
import org.apache.commons.dbcp2.PoolableConnection;
import org.apache.commons.dbcp2.PoolableConnectionFactory;
import org.apache.commons.pool2.impl.GenericObjectPool;
import org.jspecify.annotations.Nullable;

/** Adapts Commons DBCP2, which exposes its driver properties only through the connection factory of a started pool. */
final class DbcpPool implements ApplicationPool {

    private final BasicDataSource pool;
    private volatile @Nullable ConnectionFactory lastFactory;

    DbcpPool(DataSource pool) {
        this.pool = (BasicDataSource) pool;
    }

    @Override
    public DataSource pool() {
        return pool;
    }

    @Override
    public Login login() {
        ConnectionFactory factory = factory();
        return (factory == null ? new Login(pool.getUserName(), this::startAndConnect) : login(factory))
                .executing(pool.getConnectionInitSqls())
                .in(pool.getDefaultCatalog(), pool.getDefaultSchema());
    }

    private Login login(ConnectionFactory factory) {
        return factory instanceof DriverConnectionFactory plain && plain.getClass() == DriverConnectionFactory.class
                ? Login.of(plain.getDriver(), plain.getConnectionString(), plain.getProperties(), null, null)
                : new Login(pool.getUserName(), factory::createConnection);
    }

    private Connection startAndConnect() throws SQLException {
        // Starts the pool without borrowing from it. Unlike start(), it does not reopen a closed pool.
        var unused = pool.getLogWriter();
        ConnectionFactory factory = factory();
        if (factory == null) {
            throw new SQLException("The DBCP2 pool has no connection factory", "08001");
        }
        return factory.createConnection();
    }

    /** Returns the current factory, which a restart replaces, or the last one of a closed pool. */
    private @Nullable ConnectionFactory factory() {
        GenericObjectPool<PoolableConnection> started = pool.getConnectionPool();
        if (started != null && started.getFactory() instanceof PoolableConnectionFactory factory) {
            lastFactory = factory.getConnectionFactory();
        }
        return lastFactory;
    }

    @Override
    public int size() {
        return pool.getMaxTotal();
    }

    @Override
    public boolean isClosed() {
        return pool.isClosed();
    }
}
