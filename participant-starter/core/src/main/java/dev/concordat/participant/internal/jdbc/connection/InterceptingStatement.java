package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A statement proxy that calls a {@link StatementInterceptor} before and after each execution. A dynamic proxy suffices: only a few
 * of the interfaces' roughly two hundred methods matter, and its overhead is negligible compared with a round trip.
 */
final class InterceptingStatement implements InvocationHandler {

    private final EnlistingConnection connection;
    private final StatementInterceptor interceptor;
    private final Statement delegate;
    private final Connection createdOn;
    private final @Nullable String sql;

    private InterceptingStatement(EnlistingConnection connection, Statement delegate, @Nullable String sql) {
        this.connection = connection;
        this.interceptor = connection.interceptor();
        this.delegate = delegate;
        this.createdOn = connection.delegate();
        this.sql = sql;
    }

    /** Wraps a statement; {@code sql} is the text of a prepared statement, and otherwise null. */
    static <S extends Statement> S wrap(
            Class<S> type, EnlistingConnection connection, S delegate, @Nullable String sql) {
        return type.cast(Proxy.newProxyInstance(
                InterceptingStatement.class.getClassLoader(),
                new Class<?>[] {type},
                new InterceptingStatement(connection, delegate, sql)));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A statement equals only itself; equals on the proxy would recurse.
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        return switch (method.getName()) {
            case "execute",
                    "executeQuery",
                    "executeUpdate",
                    "executeLargeUpdate",
                    "executeBatch",
                    "executeLargeBatch" -> execute(method, arguments);
            case "addBatch" -> {
                if (firstArgument(arguments) instanceof String added) {
                    interceptor.beforeOperation(added);
                }
                yield forward(method, arguments);
            }
            case "getConnection" -> connection;
            case "unwrap" -> implementsRequestedType(proxy, arguments) ? proxy : forward(method, arguments);
            case "isWrapperFor" -> implementsRequestedType(proxy, arguments) ? true : forward(method, arguments);
            case "equals" -> arguments != null && proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "getResultSet", "getGeneratedKeys" -> wrapIfUpdatable(forward(method, arguments));
            default -> forward(method, arguments);
        };
    }

    private static boolean implementsRequestedType(Object proxy, @Nullable Object @Nullable [] arguments) {
        return arguments != null && arguments[0] instanceof Class<?> type && type.isInstance(proxy);
    }

    static @Nullable Object firstArgument(@Nullable Object @Nullable [] arguments) {
        return arguments == null || arguments.length == 0 ? null : arguments[0];
    }

    private @Nullable Object execute(Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
        interceptor.beforeOperation(firstArgument(arguments) instanceof String text ? text : sql);
        interceptor.requireCurrentConnection(createdOn);
        DriverView.State previousState = interceptor.beforeStatement(delegate);
        Object result;
        try (var unused = interceptor.beginWriteCheck()) {
            result = forward(method, arguments);
        } catch (SQLException e) {
            throw interceptor.onFailure(e, previousState);
        } catch (RuntimeException | Error e) {
            interceptor.afterStatement();
            throw e;
        }
        interceptor.onSuccess(previousState, hasWritten(result));
        return wrapIfUpdatable(result);
    }

    /** Checks the server's update counts. False proves nothing, because a function in a query may write. */
    private boolean hasWritten(@Nullable Object result) throws SQLException {
        if (result instanceof Number rows) {
            return rows.longValue() > 0;
        }
        if (result instanceof Boolean hasRows) {
            return !hasRows && delegate.getUpdateCount() > 0;
        }
        if (result instanceof int[] counts) {
            return Arrays.stream(counts).anyMatch(InterceptingStatement::isWrite);
        }
        return result instanceof long[] counts && Arrays.stream(counts).anyMatch(InterceptingStatement::isWrite);
    }

    private static boolean isWrite(long batchCount) {
        return batchCount > 0 || batchCount == Statement.SUCCESS_NO_INFO;
    }

    /** Wraps a result set only if it is updatable, since no other can write. */
    private @Nullable Object wrapIfUpdatable(@Nullable Object result) throws SQLException {
        if (!(result instanceof ResultSet rows) || delegate.getResultSetConcurrency() != ResultSet.CONCUR_UPDATABLE) {
            return result;
        }
        return Proxy.newProxyInstance(
                InterceptingStatement.class.getClassLoader(),
                new Class<?>[] {ResultSet.class},
                (proxy, method, arguments) -> {
                    boolean writes = method.getName().endsWith("Row")
                            && !method.getName().startsWith("get")
                            && !method.getName().startsWith("moveTo");
                    if (!writes) {
                        return call(rows, method, arguments);
                    }
                    interceptor.beforeOperation(null);
                    DriverView.State previousState = interceptor.beforeStatement(delegate);
                    try {
                        return call(rows, method, arguments);
                    } catch (SQLException e) {
                        throw interceptor.onFailure(e, previousState);
                    } finally {
                        interceptor.afterStatement();
                    }
                });
    }

    private @Nullable Object forward(Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
        return call(delegate, method, arguments);
    }

    static @Nullable Object call(Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
