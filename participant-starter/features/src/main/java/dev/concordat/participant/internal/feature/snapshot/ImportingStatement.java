package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.jdbc.connection.ConnectionAccess.Bypass;
import dev.concordat.participant.internal.jdbc.connection.JdbcCalls;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * A statement of a {@link SnapshotConnection}. Each execution decides anew whether it imports a snapshot, because a statement may
 * be created before a read, or outlive it.
 */
final class ImportingStatement implements InvocationHandler {

    private final Connection owner;
    private final SnapshotTransaction transaction;
    private final Statement delegate;

    private ImportingStatement(Connection owner, SnapshotTransaction transaction, Statement delegate) {
        this.owner = owner;
        this.transaction = transaction;
        this.delegate = delegate;
    }

    static <S extends Statement> S wrap(Class<S> type, Connection owner, SnapshotTransaction transaction, S delegate) {
        return proxy(type, new ImportingStatement(owner, transaction, delegate));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(ImportingStatement.class.getClassLoader(), new Class<?>[] {type}, handler));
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
                    "executeLargeBatch" -> wrapIfUpdatable(execute(delegate, method, arguments));
            case "addBatch" -> {
                try (Bypass bypass = arguments == null ? Bypass.NONE : transaction.beginOperation()) {
                    yield JdbcCalls.call(delegate, method, arguments);
                }
            }
            case "getResultSet", "getGeneratedKeys" -> wrapIfUpdatable(JdbcCalls.call(delegate, method, arguments));
            case "getConnection" -> owner;
            case "unwrap" ->
                JdbcCalls.firstArgument(arguments) instanceof Class<?> type && type.isInstance(proxy)
                        ? proxy
                        : JdbcCalls.call(delegate, method, arguments);
            case "equals" -> proxy == JdbcCalls.firstArgument(arguments);
            default -> JdbcCalls.call(delegate, method, arguments);
        };
    }

    private @Nullable Object execute(Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        Bypass bypass = transaction.beginOperation();
        if (bypass.equals(Bypass.NONE)) {
            return JdbcCalls.call(target, method, arguments);
        }
        Object result;
        try (bypass) {
            // The transaction of an auto-commit statement ends with it, so no rows may be left to fetch.
            result = owner.getAutoCommit()
                    ? JdbcCalls.fetchAll(delegate, target, method, arguments)
                    : JdbcCalls.call(target, method, arguments);
        } catch (SQLException e) {
            transaction.onStatementFailure(e);
            throw e;
        } catch (RuntimeException e) {
            // A write that the server has rejected.
            if (e.getCause() instanceof SQLException failure) {
                transaction.onStatementFailure(failure);
            }
            throw e;
        }
        transaction.onStatementSuccess();
        return result;
    }

    /** An updatable result set sends statements of its own, also to refresh a row. */
    private @Nullable Object wrapIfUpdatable(@Nullable Object result) throws SQLException {
        if (!(result instanceof ResultSet rows) || delegate.getResultSetConcurrency() != ResultSet.CONCUR_UPDATABLE) {
            return result;
        }
        return proxy(
                ResultSet.class,
                (proxy, method, arguments) -> JdbcCalls.sendsRow(method)
                        ? execute(rows, method, arguments)
                        : JdbcCalls.call(rows, method, arguments));
    }
}
