package dev.concordat.verification.benchmark;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.verification.support.Database;
import java.net.URI;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The benchmark subject for Concordat with the initiator and both data sources in one process, like the transaction
 * managers that it is compared with. The coordinators are separate processes.
 */
final class Concordat implements Subject {

    private final Coordinators coordinators;
    private final ConfigurableApplicationContext context;
    private final GlobalTransactionTemplate globalTemplate;
    private final LocalDatabase first;
    private final LocalDatabase second;

    /** Starts the application. The coordinators are shared, and their creator closes them. */
    Concordat(Database first, Database second, Coordinators coordinators) {
        this("both", first, second, coordinators);
    }

    private Concordat(String name, Database first, Database second, Coordinators coordinators) {
        this.coordinators = coordinators;
        this.context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers(newContext -> {
                    GenericApplicationContext beans = (GenericApplicationContext) newContext;
                    beans.registerBean("first", HikariDataSource.class, () -> Pools.of(first));
                    beans.registerBean("second", HikariDataSource.class, () -> Pools.of(second));
                })
                .run(
                        "--spring.main.banner-mode=off",
                        "--spring.application.name=" + name,
                        "--concordat.coordinator.urls=" + coordinators.urls());
        this.globalTemplate = context.getBean(GlobalTransactionTemplate.class);
        this.first = new LocalDatabase(context.getBean("first", DataSource.class));
        this.second = new LocalDatabase(context.getBean("second", DataSource.class));
    }

    /** Starts an application under a participant name of its own, so that it leaves the branches of another alone. */
    static Concordat named(String name, Database first, Database second, Coordinators coordinators) {
        return new Concordat(name, first, second, coordinators);
    }

    /** An application with the starter and nothing else. */
    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {}

    /** One database and its local transactions. */
    private static final class LocalDatabase {

        private final TransactionTemplate transactions;
        private final JdbcTemplate jdbc;

        LocalDatabase(DataSource source) {
            this.transactions = new TransactionTemplate(new JdbcTransactionManager(source));
            this.jdbc = new JdbcTemplate(source);
        }

        void updateBalance(int account, int amount) {
            transactions.executeWithoutResult(status -> jdbc.update(Accounts.UPDATE_BALANCE, amount, account));
        }
    }

    @Override
    public void transfer(int from, int to) {
        globalTemplate.execute(transaction -> {
            first.updateBalance(from, -1);
            second.updateBalance(to, 1);
            return true;
        });
    }

    @Override
    public Map<String, ProcessHandle> processes() {
        return coordinators.processes();
    }

    @Override
    public List<URI> coordinators() {
        return coordinators.addresses();
    }

    @Override
    public void close() {
        context.close();
    }
}
