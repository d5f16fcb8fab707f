package dev.concordat.verification.pools;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.internal.feature.onephase.OnePhaseCommits;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** A service on a given DataSource, with its own coordinator. All its transactions have two phases. */
record RunningService(InMemoryCoordinator coordinator, ConfigurableApplicationContext context)
        implements AutoCloseable {

    @EnableAutoConfiguration
    static class Application {

        @Bean
        OnePhaseCommits onePhaseCommits() {
            return OnePhaseCommits.disabled();
        }
    }

    static RunningService start(DataSource dataSource, String... properties) {
        return start(
                (GenericApplicationContext context) ->
                        context.registerBean("dataSource", DataSource.class, () -> dataSource),
                properties);
    }

    /** Starts the service on the DataSource that auto-configuration creates. */
    static RunningService start(Database database, String... properties) {
        return start(
                (GenericApplicationContext context) -> TestPropertyValues.of(
                                "spring.datasource.url=" + database.url(),
                                "spring.datasource.username=" + database.user(),
                                "spring.datasource.password=" + database.password())
                        .applyTo(context),
                properties);
    }

    private static RunningService start(
            ApplicationContextInitializer<GenericApplicationContext> initializer, String... properties) {
        InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");
        try {
            return new RunningService(
                    coordinator,
                    new SpringApplicationBuilder(Application.class)
                            .web(WebApplicationType.NONE)
                            .initializers(initializer)
                            .properties(
                                    "spring.main.banner-mode=off",
                                    "spring.application.name=bank",
                                    "concordat.coordinator.urls=" + coordinator.url())
                            .properties(properties)
                            .run());
        } catch (RuntimeException e) {
            coordinator.close();
            throw e;
        }
    }

    /** Creates a database with the table {@code account} and one row, whose balance is 0. */
    static Database createDatabase(Server server) {
        Database database = server.createDatabase();
        execute(
                database,
                "create table account (id int primary key, balance int)",
                "insert into account values (1, 0)");
        return database;
    }

    static void execute(Database database, String... statements) {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    JdbcTemplate jdbc() {
        return context.getBean(JdbcTemplate.class);
    }

    /** Runs the work in a local transaction within a global one. */
    <T> T inBranch(GlobalTransactionOptions options, Supplier<T> work) {
        return context.getBean(GlobalTransactionTemplate.class)
                .execute(
                        options,
                        transaction ->
                                context.getBean(TransactionTemplate.class).execute(status -> work.get()));
    }

    <T> T inConsistentRead(Supplier<T> work) {
        return context.getBean(GlobalTransactionTemplate.class)
                .execute(GlobalTransactionOptions.DEFAULTS.withSnapshot("bank"), transaction -> work.get());
    }

    int deposit() {
        return deposit(Prepare.DEFAULT);
    }

    int deposit(Prepare prepare) {
        return inBranch(
                GlobalTransactionOptions.DEFAULTS.withPrepare(prepare),
                () -> jdbc().update("update account set balance = balance + 1 where id = 1"));
    }

    Integer balance() {
        return Objects.requireNonNull(jdbc().queryForObject("select balance from account where id = 1", Integer.class));
    }

    @Override
    public void close() {
        try (coordinator) {
            context.close();
        }
    }
}
