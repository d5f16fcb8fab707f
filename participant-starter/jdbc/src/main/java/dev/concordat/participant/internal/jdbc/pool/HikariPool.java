package dev.concordat.participant.internal.jdbc.pool;

import com.zaxxer.hikari.HikariCredentialsProvider;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import com.zaxxer.hikari.util.DriverDataSource;
import com.zaxxer.hikari.util.PropertyElf;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.jdbc.datasource.lookup.JndiDataSourceLookup;
import org.springframework.util.ClassUtils;

/** Adapts HikariCP 6 and 7. */
record HikariPool(HikariDataSource pool) implements ApplicationPool {

    /** With this system property, HikariCP takes the credentials from the getters, which a subclass may override. */
    private static final String OVERRIDDEN_GETTERS = "com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride";

    private static final boolean HAS_PROVIDERS = ClassUtils.hasMethod(HikariDataSource.class, "getCredentialsProvider");

    HikariPool(DataSource pool) {
        this((HikariDataSource) pool);
    }

    @Override
    public Login login() {
        Credentials credentials = credentials();
        String user = credentials.getUsername();
        return new Login(
                        user,
                        () -> user == null
                                ? unpooled(credentials).getConnection()
                                : unpooled(credentials).getConnection(user, credentials.getPassword()))
                .in(pool.getCatalog(), pool.getSchema())
                .executing(Collections.singleton(pool.getConnectionInitSql()));
    }

    private Credentials credentials() {
        Credentials provided = HAS_PROVIDERS ? Hikari7.provided(pool) : null;
        if (provided != null) {
            return provided;
        }
        return Boolean.getBoolean(OVERRIDDEN_GETTERS)
                ? Credentials.of(pool.getUsername(), pool.getPassword())
                : pool.getCredentials();
    }

    private DataSource unpooled(Credentials credentials) throws SQLException {
        if (pool.getDataSource() != null) {
            return pool.getDataSource();
        }
        if (pool.getDataSourceClassName() != null) {
            DataSource created = BeanUtils.instantiateClass(
                    ClassUtils.resolveClassName(pool.getDataSourceClassName(), null), DataSource.class);
            PropertyElf.setTargetFromProperties(created, pool.getDataSourceProperties());
            return created;
        }
        if (pool.getJdbcUrl() != null) {
            return new DriverDataSource(
                    pool.getJdbcUrl(),
                    pool.getDriverClassName(),
                    pool.getDataSourceProperties(),
                    credentials.getUsername(),
                    credentials.getPassword());
        }
        if (pool.getDataSourceJNDI() != null) {
            return new JndiDataSourceLookup().getDataSource(pool.getDataSourceJNDI());
        }
        throw new SQLException("The HikariCP pool has no JDBC URL", "08001");
    }

    @Override
    public int size() {
        return pool.getMaximumPoolSize();
    }

    @Override
    public Duration maxLifetime() {
        return Duration.ofMillis(pool.getMaxLifetime());
    }

    @Override
    public Duration keepalive() {
        return Duration.ofMillis(pool.getKeepaliveTime());
    }

    @Override
    public Duration connectionTimeout() {
        return Duration.ofMillis(pool.getConnectionTimeout());
    }

    @Override
    public boolean isClosed() {
        return pool.isClosed();
    }

    /** Loaded only on HikariCP 7. */
    private static final class Hikari7 {

        static @Nullable Credentials provided(HikariDataSource pool) {
            HikariCredentialsProvider provider = pool.getCredentialsProvider();
            return provider == null ? null : provider.getCredentials();
        }
    }
}
