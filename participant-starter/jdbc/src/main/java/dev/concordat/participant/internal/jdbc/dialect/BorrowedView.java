package dev.concordat.participant.internal.jdbc.dialect;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionProxy;

/** Presents a {@link BorrowedConnection} to code that expects a {@link Connection}. */
record BorrowedView(BorrowedConnection borrowed) implements InvocationHandler {

    static Connection of(BorrowedConnection borrowed) {
        return (Connection) Proxy.newProxyInstance(
                ConnectionProxy.class.getClassLoader(),
                new Class<?>[] {ConnectionProxy.class},
                new BorrowedView(borrowed));
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (borrowed.lockingSession() != null && arguments != null && arguments[0] == LockingSession.class) {
            return method.getName().equals("unwrap") ? borrowed.lockingSession() : true;
        }
        if (borrowed.lockingSession() != null
                && (method.getName().equals("setSchema") || method.getName().equals("setCatalog"))) {
            // The pool resets nothing between two borrowers of such a session.
            borrowed.rememberSchema(
                    new Dialects().of(borrowed.connection()).driver(borrowed.connection()), borrowed.connection());
        }
        switch (method.getName()) {
            case "setAutoCommit" -> borrowed.setAutoCommit((Boolean) arguments[0]);
            case "setReadOnly" -> borrowed.setReadOnly((Boolean) arguments[0]);
            case "setTransactionIsolation" -> borrowed.setTransactionIsolation((Integer) arguments[0]);
            case "setNetworkTimeout" -> borrowed.setNetworkTimeout((Executor) arguments[0], (Integer) arguments[1]);
            case "close" -> borrowed.close();
            case "isClosed" -> {
                return borrowed.isClosed();
            }
            case "getTargetConnection" -> {
                return borrowed.connection();
            }
            case "equals" -> {
                return proxy == arguments[0];
            }
            default -> {
                try {
                    return method.invoke(borrowed.connection(), arguments);
                } catch (InvocationTargetException e) {
                    throw e.getTargetException();
                }
            }
        }
        return null;
    }
}
