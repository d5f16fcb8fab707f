package dev.concordat.verification.benchmark;

import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import dev.concordat.verification.support.Database;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.agroal.api.security.SimplePassword;
import io.agroal.narayana.NarayanaTransactionIntegration;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import org.postgresql.xa.PGXADataSource;

/** The benchmark subject for in-process Narayana, with its usual pool (Agroal) and its default on-disk log. */
final class Narayana implements Subject {

    private final AgroalDataSource first;
    private final AgroalDataSource second;
    private final JtaTransfers transfers;

    Narayana(Database first, Database second, Path directory) {
        try {
            arjPropertyManager.getCoreEnvironmentBean().setNodeIdentifier("benchmark");
        } catch (CoreEnvironmentBeanException e) {
            throw new IllegalStateException(e);
        }
        for (String store : new String[] {null, "communicationStore", "stateStore"}) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
                    .setObjectStoreDir(directory.toString());
        }
        TransactionManager manager = com.arjuna.ats.jta.TransactionManager.transactionManager();
        TransactionSynchronizationRegistry registry =
                jtaPropertyManager.getJTAEnvironmentBean().getTransactionSynchronizationRegistry();
        this.first = pool(first, manager, registry);
        this.second = pool(second, manager, registry);
        this.transfers = new JtaTransfers(manager, this.first, this.second);
    }

    private static AgroalDataSource pool(
            Database database, TransactionManager manager, TransactionSynchronizationRegistry registry) {
        try {
            return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                    .connectionPoolConfiguration(pool -> pool.initialSize(Pools.SIZE)
                            .maxSize(Pools.SIZE)
                            .acquisitionTimeout(Duration.ofSeconds(Pools.TIMEOUT_SECONDS))
                            .transactionIntegration(new NarayanaTransactionIntegration(manager, registry))
                            .connectionFactoryConfiguration(factory -> factory.connectionProviderClassName(
                                            Accounts.isOnMariaDb(database)
                                                    ? "org.mariadb.jdbc.MariaDbDataSource"
                                                    : PGXADataSource.class.getName())
                                    .jdbcUrl(database.url())
                                    .principal(new NamePrincipal(database.user()))
                                    .credential(new SimplePassword(database.password())))));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void transfer(int from, int to) throws Exception {
        transfers.transfer(from, to);
    }

    @Override
    public void close() {
        first.close();
        second.close();
    }
}
