package dev.concordat.verification.benchmark.app;

import dev.concordat.verification.support.Database;
import io.seata.core.context.RootContext;
import io.seata.core.exception.TransactionException;
import io.seata.core.model.GlobalStatus;
import io.seata.rm.RMClient;
import io.seata.tm.TMClient;
import io.seata.tm.api.GlobalTransaction;
import io.seata.tm.api.GlobalTransactionContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.web.servlet.HandlerInterceptor;

/** Seata, through its API, because the starter of this version predates Spring Boot 4. */
final class Seata implements Product, HandlerInterceptor {

    /** Concordat's default. */
    private static final int TIMEOUT_MILLIS = 30_000;

    private static final String GROUP = "default_tx_group";

    /** Seata's usual header has an underscore in its name, for which nginx drops it. */
    private static final String XID_HEADER = "Seata-Xid";

    private final UnaryOperator<DataSource> proxy;

    /** The {@code proxy} around the pools selects the mode. */
    Seata(String application, UnaryOperator<DataSource> proxy) {
        this.proxy = proxy;
        TMClient.init(application, GROUP);
        RMClient.init(application, GROUP);
    }

    @Override
    public void runAtomically(Runnable work) throws TransactionException {
        GlobalTransaction global = GlobalTransactionContext.createNew();
        global.begin(TIMEOUT_MILLIS);
        try {
            work.run();
        } catch (RuntimeException e) {
            global.rollback();
            throw e;
        }
        global.commit();
        if (global.getLocalStatus() != GlobalStatus.Committed) {
            throw new IllegalStateException("The commit returned " + global.getLocalStatus());
        }
    }

    @Override
    public DataSource createDataSource(Database database, int poolSize) throws SQLException {
        return proxy.apply(Product.super.createDataSource(database, poolSize));
    }

    @Override
    public Map<String, String> headers() {
        return Map.of(XID_HEADER, Objects.requireNonNull(RootContext.getXID()));
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        // Without it, the write would commit on its own, and the rate would look better than it is.
        RootContext.bind(Objects.requireNonNull(request.getHeader(XID_HEADER), XID_HEADER));
        return true;
    }

    @Override
    public void afterCompletion(
            HttpServletRequest request, HttpServletResponse response, Object handler, @Nullable Exception failure) {
        RootContext.unbind();
    }
}
