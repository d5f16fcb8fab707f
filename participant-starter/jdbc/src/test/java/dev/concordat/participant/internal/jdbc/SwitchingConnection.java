package dev.concordat.participant.internal.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** A driver wrapper with read/write splitting: {@code setReadOnly} selects the physical connection. Closes neither. */
public final class SwitchingConnection implements InvocationHandler {

    private final Connection writer;
    private final Connection reader;
    private Connection current;

    public SwitchingConnection(Connection writer, Connection reader) {
        this.writer = writer;
        this.reader = reader;
        this.current = writer;
    }

    public Connection connection() {
        return (Connection)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Connection.class}, this);
    }

    /** Switches without a call on the connection, as a failover plugin does. */
    public void switchTo(Connection next) throws SQLException {
        next.setAutoCommit(current.getAutoCommit());
        current = next;
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.getName().equals("close")) {
            return null;
        }
        if (method.getName().equals("setReadOnly") && arguments != null) {
            switchTo((Boolean) arguments[0] ? reader : writer);
        }
        try {
            return method.invoke(current, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
