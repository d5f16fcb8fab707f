package dev.concordat.participant.internal.jdbc.dialect;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs statements on phase-two connections, and returns each connection immediately. A plain {@code JdbcTemplate} would keep it
 * until the caller's local transaction ends, which may itself be waiting for phase two.
 */
public final class IndependentJdbc {

    private IndependentJdbc() {}

    public static JdbcOperations of(DataSource dataSource) {
        JdbcTemplate target = new JdbcTemplate(dataSource);
        // Not Spring's proxy, whose frames would hide the starter from FilterBypass.
        return (JdbcOperations) Proxy.newProxyInstance(
                JdbcOperations.class.getClassLoader(),
                new Class<?>[] {JdbcOperations.class},
                (proxy, method, arguments) -> {
                    try {
                        return withoutSynchronization(() -> method.invoke(target, arguments));
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    private static @Nullable Object withoutSynchronization(Callable<@Nullable Object> work) throws Exception {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return work.call();
        }
        List<TransactionSynchronization> registered = TransactionSynchronizationManager.getSynchronizations();
        TransactionSynchronizationManager.clearSynchronization();
        try {
            return work.call();
        } finally {
            TransactionSynchronizationManager.initSynchronization();
            registered.forEach(TransactionSynchronizationManager::registerSynchronization);
        }
    }
}
