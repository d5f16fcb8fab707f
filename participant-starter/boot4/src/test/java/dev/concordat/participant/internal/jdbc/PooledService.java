package dev.concordat.participant.internal.jdbc;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.recovery.delivery.DirectOrders;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.resource.DefaultResource;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Database;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.jdbc.autoconfigure.DataJdbcRepositoriesAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A running Spring Boot service with one HikariCP bean for each of its databases. */
public final class PooledService implements AutoCloseable {

    private final StubCoordinator coordinator = new StubCoordinator();
    private final ConfigurableApplicationContext context;

    @EnableAutoConfiguration(
            exclude = {
                HibernateJpaAutoConfiguration.class,
                DataJpaRepositoriesAutoConfiguration.class,
                DataJdbcRepositoriesAutoConfiguration.class
            })
    public static class Application {}

    public PooledService(Map<String, Database> databases) {
        this(databases, 2);
    }

    public PooledService(Map<String, Database> databases, int poolSize, String... properties) {
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(properties)
                .initializers((GenericApplicationContext beans) -> databases.forEach(
                        (name, database) -> beans.registerBean(name, DataSource.class, () -> pool(database, poolSize))))
                .run(
                        "--spring.main.banner-mode=off",
                        "--spring.application.name=" + JdbcFixture.OWNER.participant(),
                        "--spring.autoconfigure.exclude=" + RunningNotes.RESILIENCE4J,
                        "--concordat.coordinator.urls=" + coordinator.url(),
                        "--concordat.participant.drain=0s",
                        "--concordat.recovery.grace=1h");
    }

    private static DataSource pool(Database database, int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaximumPoolSize(size);
        // After the loss of a host, each idle connection takes this long to fail.
        pool.setValidationTimeout(500);
        // A login of the pool at such a host would never end, and it opens one connection at a time.
        pool.setMinimumIdle(0);
        return pool;
    }

    public static BranchKey newKey(String branch) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        return new BranchKey(TransactionId.of(System.currentTimeMillis(), random), new BranchId(branch));
    }

    /** Executes {@code sql} through each DataSource in one call of a new global transaction; returns what is prepared. */
    public List<BranchKey> call(String sql, String... dataSources) {
        return Callee.prepare(context.getBean(Databases.class).resource(), newKey("1"), () -> {
            for (String name : dataSources) {
                execute(sql, name);
            }
        });
    }

    private void execute(String sql, String name) {
        new TransactionTemplate(new JdbcTransactionManager(dataSource(name)))
                .executeWithoutResult(status -> new JdbcTemplate(dataSource(name)).execute(sql));
    }

    /** Executes {@code sql} in one call of a new global transaction, and returns the branch that stays open until its vote. */
    public BranchKey hold(String sql, String name) {
        return Callee.hold(newKey("1"), () -> execute(sql, name)).get(0);
    }

    public BranchKey hold(String sql, String name, Duration timeout) {
        return Callee.hold(newKey("1"), timeout, () -> execute(sql, name)).get(0);
    }

    public int heldTransactions() {
        return context.getBean(Databases.class).all().stream()
                .mapToInt(database -> database.resource().held().admission().size())
                .sum();
    }

    public DataSource dataSource(String name) {
        return context.getBean(name, DataSource.class);
    }

    /** Runs the work in a global transaction that this service begins. */
    public void global(Runnable work) {
        context.getBean(GlobalTransactionTemplate.class).execute(transaction -> {
            work.run();
            return true;
        });
        // The stub coordinator delivers no orders.
        context.getBean(Databases.class).all().stream()
                .flatMap(database -> database.resource().inDoubt().stream())
                .forEach(prepared -> send(Order.COMMIT, prepared.branch()));
    }

    public DefaultResource resource() {
        return context.getBean(Databases.class).resource();
    }

    public Object send(Order order, BranchKey key) {
        return DirectOrders.send(resource(), order, key).result();
    }

    public CompletableFuture<Object> sendAsync(Order order, BranchKey key) {
        return CompletableFuture.supplyAsync(() -> send(order, key), task -> new Thread(task).start());
    }

    /** Repeats an order until it gets a final result, as the coordinator does. */
    public Object deliver(Order order, BranchKey key) {
        return await().atMost(Duration.ofSeconds(40))
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> send(order, key), result -> result != CommitResult.RETRY && result != AbortResult.RETRY);
    }

    public Health health() {
        return Objects.requireNonNull(context.getBean("concordatHealthIndicator", HealthIndicator.class)
                .health());
    }

    @Override
    public void close() {
        context.close();
        coordinator.close();
    }
}
