package dev.concordat.participant.internal.adapter.dynamicdatasource;

import com.baomidou.dynamic.datasource.tx.ConnectionProxy;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports a refused commit or rollback to {@code @DSTransactional} as an {@link SQLException}. After any other exception it
 * skips its remaining connections, which would keep their row locks and never return to their pools. A commit also defers the
 * {@linkplain DsTxSynchronizations synchronizations}.
 */
final class CheckedCompletion implements InvocationHandler {

    private static final Set<String> COMPLETING = Set.of("commit", "rollback", "close");

    private final Connection target;

    private CheckedCompletion(Connection target) {
        this.target = target;
    }

    /** Idempotent, because the library returns one connection per source throughout its transaction. */
    static void install(ConnectionProxy shared) {
        Connection target = shared.getConnection();
        if (!(Proxy.isProxyClass(target.getClass())
                && Proxy.getInvocationHandler(target) instanceof CheckedCompletion)) {
            shared.setConnection((Connection) Proxy.newProxyInstance(
                    CheckedCompletion.class.getClassLoader(),
                    new Class<?>[] {Connection.class},
                    new CheckedCompletion(target)));
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.getName().equals("equals") && arguments != null) {
            return proxy == arguments[0];
        }
        if (method.getName().equals("commit")) {
            DsTxSynchronizations.defer();
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            if (COMPLETING.contains(method.getName())) {
                DsTxSynchronizations.discard();
            }
            if (e.getTargetException() instanceof RuntimeException refused && COMPLETING.contains(method.getName())) {
                throw new SQLException(refused.getMessage(), refused);
            }
            throw e.getTargetException();
        }
    }
}
