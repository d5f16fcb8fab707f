package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.lostupdate.ExecutionOutcome;
import dev.concordat.participant.internal.jdbc.lostupdate.StatementGuard;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * A statement proxy that calls a {@link StatementInterceptor} before and after each execution. A dynamic proxy suffices: only a few
 * of the interfaces' roughly two hundred methods matter, and its overhead is negligible compared with a round trip.
 */
final class InterceptingStatement implements InvocationHandler {

    private final InterceptingConnection connection;
    private final StatementInterceptor interceptor;
    private final @Nullable String sql;
    private final @Nullable StatementRecipe recipe;
    private final StatementGuard lostUpdates;

    /** Null unless a parameter may name a variable that the statement sets. */
    private final @Nullable Map<Integer, @Nullable Object> parameters;

    /** Another thread may cancel it. */
    private volatile Statement delegate;

    private Connection createdOn;

    /** The current result, if this class has obtained it. JDBC allows one {@code getResultSet} per result, and c3p0 relies on that. */
    private @Nullable ResultSet inspected;

    private InterceptingStatement(
            InterceptingConnection connection,
            StatementInterceptor interceptor,
            Statement delegate,
            @Nullable String sql,
            @Nullable StatementRecipe recipe)
            throws SQLException {
        this.connection = connection;
        this.interceptor = interceptor;
        this.delegate = delegate;
        this.createdOn = connection.delegate();
        this.sql = sql;
        this.recipe = recipe;
        this.lostUpdates = interceptor.guardAgainstLostUpdates(sql);
        this.parameters = sql != null && interceptor.rules().maySetVariableByFunction(sql) ? new HashMap<>() : null;
    }

    /**
     * Wraps a statement.
     *
     * @param sql the text of a prepared statement, and otherwise null
     * @param recipe null if the statement stays on the connection on which it was created
     */
    static <S extends Statement> S wrap(
            Class<S> type,
            InterceptingConnection connection,
            StatementInterceptor interceptor,
            S delegate,
            @Nullable String sql,
            @Nullable StatementRecipe recipe)
            throws SQLException {
        return type.cast(Proxy.newProxyInstance(
                InterceptingStatement.class.getClassLoader(),
                new Class<?>[] {type},
                new InterceptingStatement(connection, interceptor, delegate, sql, recipe)));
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
                    "executeLargeBatch" -> execute(method, arguments, false);
            case "addBatch" -> {
                if (JdbcCalls.firstArgument(arguments) instanceof String added) {
                    try (StatementRouter.Access access = interceptor.beginExecution(added, false)) {
                        moveToCurrentConnection();
                    }
                }
                yield forward(method, arguments);
            }
            case "getMoreResults" -> {
                inspected = null;
                yield forward(method, arguments);
            }
            case "close" -> {
                inspected = null;
                interceptor.onClose(delegate);
                yield forward(method, arguments);
            }
            case "cancel" -> {
                lostUpdates.cancel();
                yield forward(method, arguments);
            }
            case "getConnection" -> connection;
            case "unwrap" -> implementsRequestedType(proxy, arguments) ? proxy : forward(method, arguments);
            case "isWrapperFor" -> implementsRequestedType(proxy, arguments) ? true : forward(method, arguments);
            case "equals" -> arguments != null && proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "getResultSet" -> wrapResult(inspected != null ? inspected : forward(method, arguments));
            case "getGeneratedKeys" -> wrapIfUpdatable(forward(method, arguments));
            default -> forward(method, arguments);
        };
    }

    private static boolean implementsRequestedType(Object proxy, @Nullable Object @Nullable [] arguments) {
        return arguments != null && arguments[0] instanceof Class<?> type && type.isInstance(proxy);
    }

    /** {@code writes} is true if a first execution in read-only mode has shown that the statement must join. */
    private @Nullable Object execute(Method method, @Nullable Object @Nullable [] arguments, boolean writes)
            throws Throwable {
        String text = JdbcCalls.firstArgument(arguments) instanceof String given ? given : preparedSql();
        inspected = null;
        if (isMovable()) {
            // An execution closes the earlier results, so they need their connection no longer.
            interceptor.onClose(delegate);
        }
        try (StatementRouter.Access access = interceptor.beginExecution(text, writes)) {
            moveToCurrentConnection();
            interceptor.requireCurrentConnection(createdOn);
            DriverView.State previousState = interceptor.beforeStatement(delegate);
            Object result;
            boolean written;
            try (var guard = interceptor.beginStatementGuard()) {
                lostUpdates.beforeExecution(delegate, method, arguments);
                if (method.getName().endsWith("Batch")) {
                    interceptor.markBatch();
                }
                result = guard != null ? fetchAll(method, arguments) : forward(method, arguments);
                written = hasWritten(result);
                boolean hasResult = result instanceof ResultSet || Boolean.TRUE.equals(result);
                lostUpdates.afterExecution(
                        written || hasResult ? ExecutionOutcome.SUCCEEDED : ExecutionOutcome.NO_ROWS);
            } catch (SQLException e) {
                lostUpdates.afterExecution(ExecutionOutcome.FAILED);
                if (!writes && isMovable() && interceptor.mayRepeatAsWrite(e)) {
                    return execute(method, arguments, true);
                }
                throw interceptor.onFailure(e, previousState);
            } catch (RuntimeException | Error e) {
                interceptor.afterStatement();
                throw e;
            }
            interceptor.onSuccess(previousState, written);
            if (!writes
                    && isMovable()
                    && interceptor.isGuarded()
                    && returnsCursor(result)
                    && interceptor.mayRepeatAsWrite()) {
                return execute(method, arguments, true);
            }
            if (recipe != null) {
                interceptor.onOpen(delegate);
            }
            return wrapResult(result);
        } catch (SQLException e) {
            throw JdbcCalls.recordIfDisconnected(e);
        }
    }

    private @Nullable String preparedSql() throws SQLException {
        return sql == null || parameters == null ? sql : interceptor.rules().withParameters(sql, parameters);
    }

    /** The starter's transaction around the statement ends with it, so no rows may be left to fetch. */
    private @Nullable Object fetchAll(Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
        Object result = JdbcCalls.fetchAll(delegate, delegate, method, arguments);
        if (recipe != null) {
            recipe.record(method, arguments);
        }
        return result;
    }

    /** Whether a column refers to a cursor, which lasts only as long as its transaction. */
    private boolean returnsCursor(@Nullable Object result) throws SQLException {
        inspected = Boolean.TRUE.equals(result) ? delegate.getResultSet() : null;
        if ((inspected != null ? inspected : result) instanceof ResultSet rows) {
            ResultSetMetaData columns = rows.getMetaData();
            for (int column = 1; column <= columns.getColumnCount(); column++) {
                if (columns.getColumnType(column) == Types.REF_CURSOR) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isMovable() {
        return recipe != null && recipe.isComplete();
    }

    @SuppressWarnings("ReferenceEquality") // a wrapper may be equal to its target, or to nothing
    private void moveToCurrentConnection() throws Throwable {
        Connection current = connection.delegate();
        if (current == createdOn || recipe == null || !recipe.isComplete()) {
            return;
        }
        Statement previous = delegate;
        delegate = recipe.factory().create(current);
        createdOn = current;
        inspected = null;
        interceptor.onClose(previous);
        JdbcUtils.closeStatement(previous);
        recipe.applyTo(delegate);
    }

    /** Checks the server's update counts. False proves nothing, because a function in a query may write. */
    private boolean hasWritten(@Nullable Object result) throws SQLException {
        if (result instanceof Number rows) {
            return rows.longValue() > 0;
        }
        if (result instanceof ResultSet rows) {
            return interceptor.returnsChangedRowsOfBranch() && rows.isBeforeFirst();
        }
        if (result instanceof Boolean hasRows) {
            return hasRows ? interceptor.returnsChangedRowsOfBranch() : delegate.getUpdateCount() > 0;
        }
        if (result instanceof int[] counts) {
            return Arrays.stream(counts).anyMatch(InterceptingStatement::isWrite);
        }
        return result instanceof long[] counts && Arrays.stream(counts).anyMatch(InterceptingStatement::isWrite);
    }

    private static boolean isWrite(long batchCount) {
        return batchCount > 0 || batchCount == Statement.SUCCESS_NO_INFO;
    }

    private @Nullable Object wrapResult(@Nullable Object result) throws SQLException {
        return wrapIfUpdatable(result instanceof ResultSet rows ? lostUpdates.observe(delegate, rows) : result);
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
                    if (!JdbcCalls.sendsRow(method)) {
                        return JdbcCalls.call(rows, method, arguments);
                    }
                    interceptor.beforeRowUpdate(createdOn);
                    DriverView.State previousState = interceptor.beforeStatement(delegate);
                    try {
                        lostUpdates.onRowUpdate();
                        return JdbcCalls.call(rows, method, arguments);
                    } catch (SQLException e) {
                        throw interceptor.onFailure(e, previousState);
                    } finally {
                        interceptor.afterStatement();
                    }
                });
    }

    private @Nullable Object forward(Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
        Object result = JdbcCalls.call(delegate, method, arguments);
        lostUpdates.record(method, arguments);
        if (recipe != null) {
            recipe.record(method, arguments);
        }
        if (parameters != null && arguments != null && arguments.length > 1 && arguments[0] instanceof Integer index) {
            parameters.put(index, arguments[1]);
        }
        return result;
    }
}
