package dev.concordat.participant.internal.adapter.dynamicdatasource;

import com.baomidou.dynamic.datasource.tx.ConnectionFactory;
import com.baomidou.dynamic.datasource.tx.ConnectionProxy;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ConnectionFailures;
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

    /** The code that ends the library's local transactions. A retry replaces only work that has this name. */
    static final String SITE = ConnectionFactory.class.getName() + ".notify";

    private static final Set<String> COMPLETING = Set.of("commit", "rollback", "close");

    private final Connection target;
    private final boolean participates;
    private final int initialWorkCount = workCount();

    private CheckedCompletion(Connection target) throws SQLException {
        this.target = target;
        this.participates = EnlistingDataSource.enlists(target);
    }

    /** Idempotent, because the library returns one connection per source throughout its transaction. */
    static void install(ConnectionProxy shared) throws SQLException {
        Connection target = shared.getConnection();
        if (!(Proxy.isProxyClass(target.getClass())
                && Proxy.getInvocationHandler(target) instanceof CheckedCompletion)) {
            shared.setConnection((Connection) Proxy.newProxyInstance(
                    CheckedCompletion.class.getClassLoader(),
                    new Class<?>[] {Connection.class},
                    new CheckedCompletion(target)));
        }
    }

    private static int workCount() {
        return BranchScope.current().map(scope -> scope.branches().workCount()).orElse(0);
    }

    /** Work can be missing without a branch: if the connection broke before that began, or a statement was refused. */
    private boolean losesWork(String method) throws SQLException {
        return switch (method) {
            case "commit" -> target.isClosed();
            case "rollback" -> target.isClosed() || workCount() > initialWorkCount;
            default -> false;
        };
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
        if (participates && arguments == null && losesWork(method.getName())) {
            ConnectionFailures.recordRollback(SITE);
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
