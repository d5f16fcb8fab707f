package dev.concordat.participant.internal.jdbc.dialect;

import java.util.List;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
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
        ProxyFactory proxy =
                new ProxyFactory(JdbcOperations.class, (MethodInterceptor) IndependentJdbc::withoutSynchronization);
        proxy.setTarget(new JdbcTemplate(dataSource));
        return (JdbcOperations) proxy.getProxy(JdbcOperations.class.getClassLoader());
    }

    private static @Nullable Object withoutSynchronization(MethodInvocation call) throws Throwable {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return call.proceed();
        }
        List<TransactionSynchronization> registered = TransactionSynchronizationManager.getSynchronizations();
        TransactionSynchronizationManager.clearSynchronization();
        try {
            return call.proceed();
        } finally {
            TransactionSynchronizationManager.initSynchronization();
            registered.forEach(TransactionSynchronizationManager::registerSynchronization);
        }
    }
}
