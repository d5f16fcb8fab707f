package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.transaction.context.ConnectionFailures;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Forwards the calls that the proxies of JDBC objects receive. */
public final class JdbcCalls {

    private JdbcCalls() {}

    public static @Nullable Object call(Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    /** Like {@link #call}, but ignores the statement's fetch size, as auto-commit mode does. */
    public static @Nullable Object fetchAll(
            Statement statement, Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        int fetchSize = statement.getFetchSize();
        statement.setFetchSize(0);
        try {
            return call(target, method, arguments);
        } finally {
            if (!statement.isClosed()) {
                statement.setFetchSize(fetchSize);
            }
        }
    }

    /** Whether this method of an updatable result set sends a statement. */
    public static boolean sendsRow(Method method) {
        String name = method.getName();
        return name.endsWith("Row") && !name.startsWith("get") && !name.startsWith("moveTo");
    }

    public static @Nullable Object firstArgument(@Nullable Object @Nullable [] arguments) {
        return arguments == null || arguments.length == 0 ? null : arguments[0];
    }

    /** A dead connection can fail before its branch exists, and a lazy one is borrowed only by its first statement. */
    static SQLException recordIfDisconnected(SQLException failure) {
        if (SqlStates.isConnectionFailure(failure)) {
            ConnectionFailures.record(failure);
        }
        return failure;
    }
}
