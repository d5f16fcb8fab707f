package dev.concordat.participant.internal.jdbc.pool;

import dev.concordat.participant.internal.jdbc.dialect.NoConnectionException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/** The dedicated pool of an application that excludes HikariCP. It validates a connection before each use. */
final class SimplePool extends AbstractDataSource implements DedicatedPool {

    private static final int VALIDATION_SECONDS = 2;

    private final Settings settings;
    private final DataSource connections;
    private final Semaphore permits;
    private final Deque<Connection> idle = new ArrayDeque<>();
    private volatile int generation;
    private volatile boolean closed;

    SimplePool(Settings settings, DataSource connections) {
        this.settings = settings;
        this.connections = connections;
        this.permits = new Semaphore(settings.size(), true);
    }

    @Override
    public Connection getConnection() throws SQLException {
        acquirePermit();
        try {
            int current = generation;
            return (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Connection.class}, new Loan(take(), current));
        } catch (SQLException e) {
            permits.release();
            throw new NoConnectionException(e);
        } catch (RuntimeException e) {
            permits.release();
            throw e;
        }
    }

    private void acquirePermit() throws SQLException {
        try {
            TransactionWait wait = new TransactionWait();
            while (closed || !permits.tryAcquire(settings.timeout().toNanos(), TimeUnit.NANOSECONDS)) {
                if (closed || !wait.continues()) {
                    throw new NoConnectionException(settings.name() + ": no connection is available");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoConnectionException(settings.name() + ": interrupted");
        }
    }

    private Connection take() throws SQLException {
        Connection connection = pollIdle();
        if (connection != null && connection.isValid(VALIDATION_SECONDS)) {
            return connection;
        }
        JdbcUtils.closeConnection(connection);
        return connections.getConnection();
    }

    private synchronized @Nullable Connection pollIdle() {
        return idle.pollFirst();
    }

    private synchronized boolean offerIdle(Connection connection, int borrowedIn) {
        return !closed && borrowedIn == generation && idle.offerFirst(connection);
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("The login comes from the application's pool");
    }

    @Override
    public void grow() {
        permits.release();
    }

    @Override
    public void reconnect() {
        nextGeneration().forEach(JdbcUtils::closeConnection);
    }

    private synchronized List<Connection> nextGeneration() {
        generation = generation + 1;
        List<Connection> retired = List.copyOf(idle);
        idle.clear();
        return retired;
    }

    @Override
    public void close() {
        closed = true;
        reconnect();
    }

    /** One use of a connection. */
    private final class Loan implements InvocationHandler {

        private final Connection connection;
        private final int borrowedIn;
        private final AtomicBoolean returned = new AtomicBoolean();

        Loan(Connection connection, int borrowedIn) {
            this.connection = connection;
            this.borrowedIn = borrowedIn;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
        public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            return switch (method.getName()) {
                case "equals" -> proxy == arguments[0];
                case "isClosed" -> returned.get() || connection.isClosed();
                case "close" -> {
                    giveBack();
                    yield null;
                }
                default -> forward(method, arguments);
            };
        }

        private @Nullable Object forward(Method method, Object[] arguments) throws Throwable {
            if (returned.get() && method.getDeclaringClass() != Object.class) {
                throw new SQLException("The connection is closed", "08003");
            }
            try {
                return method.invoke(connection, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        }

        private void giveBack() {
            if (returned.compareAndSet(false, true)) {
                if (!isReusable() || !offerIdle(connection, borrowedIn)) {
                    JdbcUtils.closeConnection(connection);
                }
                permits.release();
            }
        }

        private boolean isReusable() {
            try {
                return !connection.isClosed() && connection.getAutoCommit();
            } catch (SQLException broken) {
                return false;
            }
        }
    }
}
