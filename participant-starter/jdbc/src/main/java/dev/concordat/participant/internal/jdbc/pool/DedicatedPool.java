package dev.concordat.participant.internal.jdbc.pool;

import dev.concordat.participant.internal.jdbc.connection.FilterBypass;
import dev.concordat.participant.internal.jdbc.dialect.NoConnectionException;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.support.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.ClassUtils;

/**
 * A pool of the starter's own, whose connections are in auto-commit mode and have a network timeout. It throws a {@link
 * NoConnectionException} if it cannot provide one. Thread-safe.
 */
public interface DedicatedPool extends DataSource, AutoCloseable {

    /**
     * Settings of a pool.
     *
     * @param idle how many connections stay open without use
     * @param timeout longest wait for a connection
     */
    record Settings(String name, int size, int idle, Duration timeout) {}

    /** Retires the connections as they become idle. */
    void reconnect();

    /** Allows one more connection. */
    void grow();

    @Override
    void close();

    /** Creates a pool that gets the login anew for each connection. It connects on first use. */
    static DedicatedPool create(Settings settings, ApplicationPool application, Supplier<Login> login) {
        Unpooled connections = new Unpooled(login);
        return ClassUtils.isPresent("com.zaxxer.hikari.HikariDataSource", DedicatedPool.class.getClassLoader())
                ? DedicatedHikariPool.create(settings, application, connections)
                : new SimplePool(settings, connections);
    }

    /** Opens connections with a time limit, which drivers lack by default once the server has accepted the socket. */
    final class Unpooled extends AbstractDataSource {

        private static final Logger LOG = LoggerFactory.getLogger(DedicatedPool.class);

        /** A pool opens one connection at a time, so a login at a lost host would delay those at its successor. */
        private static final int NEXT_ATTEMPT_SECONDS = 3;

        private final Supplier<Login> login;

        Unpooled(Supplier<Login> login) {
            this.login = login;
        }

        @Override
        public Connection getConnection() throws SQLException {
            CompletableFuture<Connection> result = new CompletableFuture<Connection>()
                    .orTimeout(Wait.LOGIN.networkTimeout().toSeconds(), TimeUnit.SECONDS);
            try {
                return FilterBypass.wrap(awaitFirst(result));
            } catch (ExecutionException e) {
                throw e.getCause() instanceof SQLException sql
                        ? sql
                        : new SQLException("Could not connect: " + e.getCause(), "08001", e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                if (!result.cancel(false) && !result.isCompletedExceptionally()) {
                    JdbcUtils.closeConnection(result.join());
                }
                throw new SQLException("Interrupted while connecting", "08001", e);
            }
        }

        /** Starts further attempts while the earlier ones continue, because those may only be slow. */
        private Connection awaitFirst(CompletableFuture<Connection> result)
                throws ExecutionException, InterruptedException {
            while (!result.isDone()) {
                DaemonThreads.start("concordat-connect", () -> connect(result));
                try {
                    return result.get(NEXT_ATTEMPT_SECONDS, TimeUnit.SECONDS);
                } catch (TimeoutException e) {
                    LOG.debug("A login at the database is slow, so another one is started");
                }
            }
            return result.get();
        }

        private void connect(CompletableFuture<Connection> result) {
            try {
                Connection connection = login.get().open();
                if (!result.complete(connection)) {
                    JdbcUtils.closeConnection(connection);
                }
            } catch (SQLException | RuntimeException | LinkageError e) {
                result.completeExceptionally(e);
            }
        }

        @Override
        public Connection getConnection(String username, String password) throws SQLException {
            throw new SQLFeatureNotSupportedException("The login comes from the application's pool");
        }

        /** HikariCP waits this long for a login in progress when it closes. */
        @Override
        public int getLoginTimeout() {
            return 2;
        }

        @Override
        public void setLoginTimeout(int seconds) {
            // HikariCP passes its short wait, in which a login on a busy machine may not complete.
        }
    }
}
