package dev.concordat.participant.internal.jdbc.pool;

import dev.concordat.participant.internal.jdbc.connection.ConnectionSupplier;
import dev.concordat.participant.internal.jdbc.connection.FilterBypass;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.StringUtils;

/**
 * Opens unpooled connections as one database user, also after the application's pool has changed to another.
 *
 * @param user null if the pool's settings name none
 */
public record Login(@Nullable String user, ConnectionSupplier connector) {

    /** Configures a new connection. */
    @FunctionalInterface
    interface Setup {
        void apply(Connection connection) throws Exception;
    }

    /** Returns a login that connects through the driver, or through {@link DriverManager} if that is null. */
    static Login of(
            @Nullable Driver driver,
            String url,
            Properties settings,
            @Nullable String user,
            @Nullable String password) {
        Properties properties = withCredentials(settings, user, password);
        return new Login(properties.getProperty("user"), () -> {
            Connection connection =
                    driver == null ? DriverManager.getConnection(url, properties) : driver.connect(url, properties);
            if (connection == null) {
                throw new SQLException("The JDBC driver does not accept the URL of the DataSource", "08001");
            }
            return connection;
        });
    }

    /** Returns a copy of the driver's settings, with those credentials that are not null. */
    static Properties withCredentials(@Nullable Properties settings, @Nullable String user, @Nullable String password) {
        Properties properties = new Properties();
        properties.putAll(Objects.requireNonNullElseGet(settings, Properties::new));
        if (user != null) {
            properties.put("user", user);
        }
        if (password != null) {
            properties.put("password", password);
        }
        return properties;
    }

    /** Returns a login that also applies the setup, and closes the connection if that fails. */
    Login then(Setup setup) {
        return new Login(user, () -> {
            Connection connection = connector.get();
            try {
                setup.apply(connection);
                return connection;
            } catch (Exception e) {
                JdbcUtils.closeConnection(connection);
                throw e instanceof SQLException sql ? sql : new SQLException("Could not set up a new connection", e);
            }
        });
    }

    /** Returns a login that also selects the catalog and the schema, where they are set. */
    Login in(@Nullable String catalog, @Nullable String schema) {
        return then(connection -> {
            if (StringUtils.hasLength(catalog)) {
                connection.setCatalog(catalog);
            }
            if (StringUtils.hasLength(schema)) {
                connection.setSchema(schema);
            }
        });
    }

    /** Returns a login that also executes the statements. */
    Login executing(Collection<? extends @Nullable String> statements) {
        return then(connection -> {
            for (String sql : statements) {
                if (StringUtils.hasText(sql)) {
                    Sql.execute(connection, sql);
                }
            }
        });
    }

    /** Returns a login whose waits for locks the server ends after the purpose's limit. */
    public Login limitingLockWaits(Wait purpose) {
        return then(connection -> {
            Optional<Dialect> dialect = new Dialects().ofProduct(connection);
            if (dialect.isPresent()) {
                dialect.get().sessions().limitLockWaits(FilterBypass.wrap(connection), purpose.serverSeconds());
            }
        });
    }

    /** Opens a connection in auto-commit mode that may write and has a network timeout, whatever the pool's defaults are. */
    public Connection open() throws SQLException {
        return then(connection -> {
                    var unused = NetworkTimeouts.lower(connection, Wait.PHASE_TWO);
                    // This commits the initialization SQL.
                    connection.setAutoCommit(true);
                    if (connection.isReadOnly()) {
                        connection.setReadOnly(false);
                    }
                })
                .connector
                .get();
    }
}
