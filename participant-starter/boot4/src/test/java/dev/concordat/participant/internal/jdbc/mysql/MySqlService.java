package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.PooledService;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.recovery.delivery.DirectOrders;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.verification.support.Database;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A running Spring Boot service with one HikariCP bean for each of its databases. */
final class MySqlService implements AutoCloseable {

    private static final String USED = ".*(concordat|flyway|liquibase|\\.jackson\\.|\\.context\\.).*";

    private final ConfigurableApplicationContext context;

    @EnableAutoConfiguration
    static class Application {}

    /** Each of {@code properties} is {@code name=value}. */
    MySqlService(StubCoordinator coordinator, Map<String, Database> databases, String... properties) {
        String excluded = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> !name.matches(USED))
                .collect(Collectors.joining(","));
        Map<String, String> all = new LinkedHashMap<>(Map.of(
                "spring.main.banner-mode",
                "off",
                "spring.application.name",
                XaFixture.OWNER.participant().value(),
                "spring.autoconfigure.exclude",
                excluded,
                "spring.flyway.enabled",
                "false",
                "spring.liquibase.enabled",
                "false",
                "concordat.coordinator.urls",
                coordinator.url(),
                "concordat.recovery.start-wait",
                "0s",
                "concordat.participant.drain",
                "0s",
                "concordat.recovery.grace",
                "1h"));
        Stream.of(properties).map(property -> property.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext beans) -> databases.forEach(
                        (name, database) -> beans.registerBean(name, DataSource.class, () -> XaFixture.pool(database))))
                .run(all.entrySet().stream()
                        .map(entry -> "--" + entry.getKey() + "=" + entry.getValue())
                        .toArray(String[]::new));
    }

    DataSource dataSource(String name) {
        return context.getBean(name, DataSource.class);
    }

    /** Initializes an object as the context does its own beans. */
    <T> T asBean(Class<T> type, T instance) {
        return type.cast(context.getAutowireCapableBeanFactory().initializeBean(instance, type.getSimpleName()));
    }

    /** Executes SQL in a local transaction of this DataSource. */
    void execute(String name, String sql) {
        new TransactionTemplate(new JdbcTransactionManager(dataSource(name)))
                .executeWithoutResult(status -> new JdbcTemplate(dataSource(name)).execute(sql));
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    Databases databases() {
        return context.getBean(Databases.class);
    }

    /** Runs a call of a new conversation, requests the votes, and returns the branches that are prepared. */
    List<BranchKey> call(Runnable work) {
        return Callee.prepare(databases().resource(), PooledService.newKey("1"), work);
    }

    void send(Order order, List<BranchKey> branches) {
        branches.forEach(branch -> assertThat(
                        DirectOrders.send(databases().resource(), order, branch).result())
                .isEqualTo(order == Order.COMMIT ? CommitResult.DONE : AbortResult.DONE));
    }

    @Override
    public void close() {
        context.close();
    }
}
