package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.jdbc.connection.JdbcCalls;
import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Runs a read's statements in the session that holds the snapshot, one at a time, in place of the connection {@code own}. */
final class SnapshotStatements {

    private final BranchScope scope;
    private final Connection own;
    private final SnapshotSession session;
    private final SnapshotSql.SessionBound dialect;
    private final SnapshotLookup lookup;

    SnapshotStatements(
            BranchScope scope,
            Connection own,
            SnapshotSession session,
            SnapshotSql.SessionBound dialect,
            SnapshotLookup lookup) {
        this.scope = scope;
        this.own = own;
        this.session = session;
        this.dialect = dialect;
        this.lookup = lookup;
    }

    SnapshotSession session() {
        return session;
    }

    /** Wraps a statement of the session, so that it appears to belong to {@code owner}. */
    @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
    <S extends Statement> S wrap(Class<S> type, Connection owner, S statement, @Nullable String sql) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getConnection" -> owner;
                    case "equals" -> proxy == arguments[0];
                    // A streaming result would block the session for all other statements.
                    case "setFetchSize" -> null;
                    case "execute",
                            "executeQuery",
                            "executeUpdate",
                            "executeLargeUpdate",
                            "executeBatch",
                            "executeLargeBatch" -> execute(statement, method, arguments, sql);
                    default -> JdbcCalls.call(statement, method, arguments);
                }));
    }

    private @Nullable Object execute(
            Statement statement, Method method, @Nullable Object @Nullable [] arguments, @Nullable String prepared)
            throws Throwable {
        String sql = JdbcCalls.firstArgument(arguments) instanceof String text ? text : prepared;
        SnapshotGuard.requireOpen(scope);
        if (sql == null || !dialect.permits(sql)) {
            throw Guards.WRITES.rejectWrite(
                    scope, "a statement is not a plain query, or it locks rows or assigns variables", null);
        }
        lock();
        try {
            Object result = reader().execute(own, sql, () -> call(statement, method, arguments));
            verify();
            return result;
        } catch (SQLException e) {
            verify();
            if (e instanceof SnapshotSql.Violation violation) {
                throw lookup.violated(scope, violation);
            }
            throw SqlStates.READ_ONLY_TRANSACTION.equals(e.getSQLState())
                    ? Guards.WRITES.rejectWrite(scope, "a statement tried to write", e)
                    : e;
        } finally {
            session.lock().unlock();
        }
    }

    private SnapshotSql.SessionReader reader() throws SQLException {
        SnapshotSql.SessionReader reader = session.reader().get();
        if (reader == null) {
            reader = dialect.reader(session.connection(), lookup.handle(scope, own));
            session.reader().set(reader);
        }
        return reader;
    }

    private static @Nullable Object call(Statement statement, Method method, @Nullable Object @Nullable [] arguments)
            throws SQLException {
        try {
            return method.invoke(statement, arguments);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof SQLException failure) {
                throw failure;
            }
            ReflectionUtils.handleReflectionException(e);
            throw new IllegalStateException(e);
        }
    }

    private void lock() {
        try {
            if (!session.lock().tryLock(scope.timeLeft().toNanos(), TimeUnit.NANOSECONDS)) {
                throw SnapshotGuard.unavailable(
                        scope, "the read has timed out while waiting for another statement in its snapshot", null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SnapshotGuard.unavailable(scope, "the thread was interrupted", e);
        }
    }

    private void verify() {
        try {
            dialect.verify(session.connection());
        } catch (SQLException e) {
            throw lookup.lost(scope, e);
        }
    }
}
