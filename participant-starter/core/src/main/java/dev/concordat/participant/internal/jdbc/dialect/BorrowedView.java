package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.support.Proxies;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionProxy;

/** Presents a {@link BorrowedConnection} to code that expects a {@link Connection}. */
record BorrowedView(BorrowedConnection borrowed) implements InvocationHandler {

    static Connection of(BorrowedConnection borrowed) {
        return Proxies.of(ConnectionProxy.class, new BorrowedView(borrowed));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        switch (method.getName()) {
            case "setAutoCommit" -> borrowed.setAutoCommit((Boolean) arguments[0]);
            case "setReadOnly" -> borrowed.setReadOnly((Boolean) arguments[0]);
            case "setTransactionIsolation" -> borrowed.setTransactionIsolation((Integer) arguments[0]);
            case "setNetworkTimeout" -> borrowed.setNetworkTimeout((Executor) arguments[0], (Integer) arguments[1]);
            case "close" -> borrowed.close();
            case "getTargetConnection" -> {
                return borrowed.connection();
            }
            default -> {
                return Proxies.forward(borrowed.connection(), method, arguments);
            }
        }
        return null;
    }
}
