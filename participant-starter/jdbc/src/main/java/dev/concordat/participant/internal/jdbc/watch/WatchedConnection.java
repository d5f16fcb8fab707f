package dev.concordat.participant.internal.jdbc.watch;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import dev.concordat.participant.internal.jdbc.dialect.NoResponseException;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionProxy;

/**
 * Watches each statement on a connection of phase two, in place of its network timeout. The connection may be idle between two
 * statements for any time, as while the outbox waits for a broker.
 */
public final class WatchedConnection {

    private static final Set<String> COMMITTING = Set.of("commit", "rollback", "setAutoCommit");

    private final Connection connection;
    private final ConnectionMetadata session;
    private final DriverView driver;
    private final SessionWatch watch;

    private WatchedConnection(
            Connection connection, ConnectionMetadata session, DriverView driver, SessionWatch watch) {
        this.connection = connection;
        this.session = session;
        this.driver = driver;
        this.watch = watch;
    }

    /** Returns the watched view; the connection itself if it cannot be watched, and so keeps its network timeout. */
    public static Connection of(
            Connection connection, ConnectionMetadata session, DriverView driver, SessionWatch watch) {
        return SessionWatch.canWatch(session, driver)
                ? (Connection) new WatchedConnection(connection, session, driver, watch)
                        .view(ConnectionProxy.class, connection)
                : connection;
    }

    @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
    private Object view(Class<?> type, Object target) {
        return Proxy.newProxyInstance(
                ConnectionProxy.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "equals" -> proxy == arguments[0];
                    case "getTargetConnection" -> connection;
                    default -> invoke(target, method, arguments);
                });
    }

    private @Nullable Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        if (method.getName().startsWith("execute") || COMMITTING.contains(method.getName())) {
            return forwardWatched(target, method, arguments);
        }
        Object result = forward(target, method, arguments);
        return result != null && Statement.class.isAssignableFrom(method.getReturnType())
                ? view(method.getReturnType(), result)
                : result;
    }

    private @Nullable Object forwardWatched(Object target, Method method, Object[] arguments) throws Throwable {
        WatchedSession watched = watch.watch(Wait.PHASE_TWO, session, driver, Duration.ZERO);
        try (NetworkTimeouts.Limit lifted = NetworkTimeouts.lift(connection)) {
            return forward(target, method, arguments);
        } catch (SQLException e) {
            throw watched.end()
                    .<SQLException>map(reason -> new NoResponseException(reason, e))
                    .orElse(e);
        } finally {
            if (watched.end().isPresent()) {
                BorrowedConnection.discard(connection);
            }
        }
    }

    private static @Nullable Object forward(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
