package dev.concordat.participant.internal.jdbc.pool;

import dev.concordat.participant.internal.jdbc.dialect.PoolMember;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import javax.sql.DataSource;
import org.apache.tomcat.jdbc.pool.DataSourceProxy;
import org.apache.tomcat.jdbc.pool.PoolConfiguration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.util.ClassUtils;

/** Adapts Tomcat's pool. */
final class TomcatPool implements ApplicationPool {

    private static final String INIT_SQLS = "initSQLs";

    private final DataSourceProxy pool;
    private volatile boolean wasStarted;

    private TomcatPool(DataSourceProxy pool) {
        this.pool = pool;
    }

    /** Returns empty for a pool of XA or already pooled connections. */
    static Optional<ApplicationPool> of(DataSource dataSource) {
        DataSourceProxy pool = (DataSourceProxy) dataSource;
        return pool.getDataSource() == null || pool.getDataSource() instanceof DataSource
                ? Optional.of(new TomcatPool(pool))
                : Optional.empty();
    }

    @Override
    public DataSource pool() {
        return (DataSource) pool;
    }

    @Override
    public Login login() {
        String user = pool.getUsername();
        String password = unmasked().getPassword();
        return new Login(user, () -> connect(user, password))
                .in(pool.getDefaultCatalog(), null)
                .executing(initStatements());
    }

    /** The DataSource's own getters hide passwords, also in the URL and among the driver's properties. */
    private PoolConfiguration unmasked() {
        return pool.getPoolProperties();
    }

    /** Only newer versions have a list of statements, which then replaces the single one. */
    private Collection<@Nullable String> initStatements() {
        BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(pool);
        return properties.isReadableProperty(INIT_SQLS)
                        && properties.getPropertyValue(INIT_SQLS) instanceof Collection<?> list
                        && !list.isEmpty()
                ? list.stream().<@Nullable String>map(String.class::cast).toList()
                : Collections.<@Nullable String>singleton(pool.getInitSQL());
    }

    private Connection connect(@Nullable String user, @Nullable String password) throws SQLException {
        if (!wasStarted) {
            pool.createPool();
            wasStarted = true;
        }
        if (pool.getDataSource() instanceof DataSource unpooled) {
            return user == null || password == null ? unpooled.getConnection() : unpooled.getConnection(user, password);
        }
        Driver driver = pool.getDriverClassName() == null
                ? null
                : BeanUtils.instantiateClass(
                        ClassUtils.resolveClassName(pool.getDriverClassName(), null), Driver.class);
        return Login.of(driver, unmasked().getUrl(), unmasked().getDbProperties(), user, password)
                .connector()
                .get();
    }

    @Override
    public int size() {
        return pool.getMaxActive();
    }

    /** A closed pool looks like one that has not started, and {@code getPool()} would start it again. */
    @Override
    public boolean isClosed() {
        return wasStarted && PoolMember.TOMCAT_POOL.get(pool) == null;
    }

    @Override
    public void close() {
        pool.close(true);
    }
}
