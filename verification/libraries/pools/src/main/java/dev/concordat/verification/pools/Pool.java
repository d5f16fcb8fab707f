package dev.concordat.verification.pools;

import com.alibaba.druid.pool.DruidDataSource;
import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.verification.support.Database;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.agroal.api.security.SimplePassword;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;

/** The supported connection pools. */
public enum Pool {
    HIKARI,
    TOMCAT,
    DBCP2,
    DRUID,
    C3P0,
    AGROAL;

    /** Creates a pool of at most {@code size} connections, with its defaults for all other settings. */
    public DataSource create(Database database, int size, boolean autoCommit) {
        try {
            return switch (this) {
                case HIKARI -> hikari(database, size, autoCommit);
                case TOMCAT -> tomcat(database, size, autoCommit);
                case DBCP2 -> dbcp2(database, size, autoCommit);
                case DRUID -> druid(database, size, autoCommit);
                case C3P0 -> c3p0(database, size, autoCommit);
                case AGROAL -> agroal(database, size, autoCommit);
            };
        } catch (Exception e) {
            throw new IllegalStateException("could not create the pool " + this, e);
        }
    }

    /** Closes a pool that {@link #create} returned. */
    public static void close(DataSource pool) {
        try {
            if (pool instanceof org.apache.tomcat.jdbc.pool.DataSource tomcat) {
                tomcat.close(true);
            } else {
                ((AutoCloseable) pool).close();
            }
        } catch (Exception e) {
            throw new IllegalStateException("could not close the pool", e);
        }
    }

    private static DataSource hikari(Database database, int size, boolean autoCommit) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaximumPoolSize(size);
        pool.setAutoCommit(autoCommit);
        return pool;
    }

    private static DataSource tomcat(Database database, int size, boolean autoCommit) throws SQLException {
        org.apache.tomcat.jdbc.pool.DataSource pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setDriverClassName(driver(database));
        pool.setUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setInitialSize(size);
        pool.setMinIdle(size);
        pool.setMaxIdle(size);
        pool.setMaxActive(size);
        if (!autoCommit) {
            pool.setDefaultAutoCommit(false);
        }
        return pool;
    }

    private static DataSource dbcp2(Database database, int size, boolean autoCommit) {
        BasicDataSource pool = new BasicDataSource();
        pool.setUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaxTotal(size);
        if (!autoCommit) {
            pool.setDefaultAutoCommit(false);
        }
        return pool;
    }

    private static DataSource druid(Database database, int size, boolean autoCommit) {
        DruidDataSource pool = new DruidDataSource();
        pool.setUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaxActive(size);
        pool.setDefaultAutoCommit(autoCommit);
        return pool;
    }

    private static DataSource c3p0(Database database, int size, boolean autoCommit) throws Exception {
        ComboPooledDataSource pool = new ComboPooledDataSource();
        pool.setDriverClass(driver(database));
        pool.setJdbcUrl(database.url());
        pool.setUser(database.user());
        pool.setPassword(database.password());
        pool.setInitialPoolSize(size);
        pool.setMinPoolSize(size);
        pool.setMaxPoolSize(size);
        if (!autoCommit) {
            pool.setConnectionCustomizerClassName(ManualCommit.class.getName());
        }
        return pool;
    }

    private static DataSource agroal(Database database, int size, boolean autoCommit) throws SQLException {
        return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pool -> pool.maxSize(size)
                        .connectionFactoryConfiguration(factory -> factory.jdbcUrl(database.url())
                                .principal(new NamePrincipal(database.user()))
                                .credential(new SimplePassword(database.password()))
                                .autoCommit(autoCommit))));
    }

    private static String driver(Database database) throws SQLException {
        return DriverManager.getDriver(database.url()).getClass().getName();
    }

    /** Turns auto-commit off for c3p0, which has no setting for it. */
    public static final class ManualCommit extends com.mchange.v2.c3p0.AbstractConnectionCustomizer {
        @Override
        public void onCheckOut(Connection connection, String pool) throws SQLException {
            connection.setAutoCommit(false);
        }
    }
}
