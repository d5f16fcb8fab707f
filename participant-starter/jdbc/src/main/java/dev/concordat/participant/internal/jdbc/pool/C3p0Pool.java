package dev.concordat.participant.internal.jdbc.pool;

import com.mchange.v2.c3p0.C3P0Registry;
import com.mchange.v2.c3p0.ConnectionCustomizer;
import com.mchange.v2.c3p0.DriverManagerDataSource;
import com.mchange.v2.c3p0.WrapperConnectionPoolDataSource;
import com.mchange.v2.c3p0.impl.AbstractPoolBackedDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;

/** Adapts c3p0. */
record C3p0Pool(AbstractPoolBackedDataSource pool, WrapperConnectionPoolDataSource settings)
        implements ApplicationPool {

    /** Returns empty for a pool over a driver's own {@code ConnectionPoolDataSource}. */
    static Optional<ApplicationPool> of(DataSource dataSource) {
        AbstractPoolBackedDataSource pool = (AbstractPoolBackedDataSource) dataSource;
        return pool.getConnectionPoolDataSource() instanceof WrapperConnectionPoolDataSource settings
                ? Optional.of(new C3p0Pool(pool, settings))
                : Optional.empty();
    }

    @Override
    public Login login() {
        DataSource unpooled = settings.getNestedDataSource();
        if (settings.getOverrideDefaultUser() != null) {
            return login(unpooled, settings.getOverrideDefaultUser(), settings.getOverrideDefaultPassword());
        }
        return unpooled instanceof DriverManagerDataSource driver && driver.getUser() != null
                ? login(unpooled, driver.getUser(), driver.getPassword())
                : new Login(null, unpooled::getConnection).then(this::customize);
    }

    private Login login(DataSource unpooled, String user, String password) {
        return new Login(user, () -> unpooled.getConnection(user, password)).then(this::customize);
    }

    /** A customizer is c3p0's form of initialization SQL. */
    private void customize(Connection connection) throws Exception {
        ConnectionCustomizer customizer =
                C3P0Registry.getConnectionCustomizer(settings.getConnectionCustomizerClassName());
        if (customizer != null) {
            customizer.onAcquire(connection, pool.getIdentityToken());
            customizer.onCheckOut(connection, pool.getIdentityToken());
        }
    }

    @Override
    public int size() {
        return settings.getMaxPoolSize();
    }

    @Override
    public boolean isClosed() {
        try {
            return pool.getNumUserPools() < 0;
        } catch (SQLException closed) {
            return true;
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
