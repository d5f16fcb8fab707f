package dev.concordat.participant.internal.jdbc.pool;

import com.alibaba.druid.pool.DruidDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Adapts Druid. Its connections keep the pool's filters, because a snapshot's connection may run the application's SQL. */
record DruidPool(DruidDataSource pool) implements ApplicationPool {

    DruidPool(DataSource pool) {
        this((DruidDataSource) pool);
    }

    @Override
    public Login login() {
        String user = user();
        String password = pool.getPassword();
        return new Login(user, () -> connect(user, password));
    }

    private @Nullable String user() {
        return pool.getUserCallback() == null
                ? pool.getUsername()
                : pool.getUserCallback().getName();
    }

    private Connection connect(@Nullable String user, @Nullable String password) throws SQLException {
        // Loads the driver and the filters, one of which may decrypt the password.
        pool.init();
        if (Objects.equals(user, user())) {
            return pool.createPhysicalConnection().getPhysicalConnection();
        }
        return new Login(
                        user,
                        () -> pool.createPhysicalConnection(
                                pool.getUrl(), Login.withCredentials(pool.getConnectProperties(), user, password)))
                .in(pool.getDefaultCatalog(), null)
                .executing(pool.getConnectionInitSqls())
                .connector()
                .get();
    }

    @Override
    public int size() {
        return pool.getMaxActive();
    }

    @Override
    public boolean isClosed() {
        return pool.isClosed();
    }
}
