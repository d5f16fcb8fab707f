package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.guard.Guards;
import dev.concordat.participant.internal.guard.SnapshotGuard;
import dev.concordat.participant.internal.jdbc.database.SnapshotSession;
import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs a read's statements in the session that holds the snapshot, one at a time. */
record SnapshotStatements(
        BranchScope scope, SnapshotSession session, SnapshotSql.SessionBound dialect, SnapshotLookup lookup) {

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
                    default -> InterceptingStatement.call(statement, method, arguments);
                }));
    }

    private @Nullable Object execute(
            Statement statement, Method method, @Nullable Object @Nullable [] arguments, @Nullable String prepared)
            throws Throwable {
        String sql = InterceptingStatement.firstArgument(arguments) instanceof String text ? text : prepared;
        SnapshotGuard.requireOpen(scope);
        if (sql == null || !dialect.permits(sql)) {
            throw Guards.WRITES.rejectWrite(
                    scope, "a statement tried to write, lock rows, call a procedure or use session state", null);
        }
        lock();
        try {
            rejectUnversionedObjects(sql);
            Object result = InterceptingStatement.call(statement, method, arguments);
            verify();
            return result;
        } catch (SQLException e) {
            verify();
            if (dialect.isTableRewritten(e)) {
                throw lookup.rewritten(scope, "a table", e);
            }
            throw SqlStates.READ_ONLY_TRANSACTION.equals(e.getSQLState())
                    ? Guards.WRITES.rejectWrite(scope, "a statement tried to write", e)
                    : e;
        } finally {
            session.lock().unlock();
        }
    }

    private void rejectUnversionedObjects(String sql) throws SQLException {
        Set<String> objects = session.unversionedObjects().get();
        if (objects == null) {
            objects = dialect.listUnversionedObjects(session.connection());
            session.unversionedObjects().set(objects);
        }
        dialect.findReference(sql, objects).ifPresent(name -> {
            throw SnapshotGuard.reject(
                    scope,
                    "'" + name + "' would return current rows, because only plain reads of InnoDB tables use the"
                            + " snapshot. Convert the table to InnoDB, or remove the routine's locking read");
        });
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
