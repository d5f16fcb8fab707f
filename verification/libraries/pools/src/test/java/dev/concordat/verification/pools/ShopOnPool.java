package dev.concordat.verification.pools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** A running {@link Shop} with its own coordinator, database and pool. */
final class ShopOnPool implements AutoCloseable {

    private static final int SIZE = 3;

    final PoolInspector inspector;
    final JdbcTemplate jdbc;

    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");
    private final DataSource pool;
    private final ConfigurableApplicationContext context;

    ShopOnPool(PoolSetup setup, String... properties) throws SQLException {
        this(setup, setup.proxy()::wrap, properties);
    }

    /** {@code toBean} may configure the pool before its first use. */
    ShopOnPool(PoolSetup setup, UnaryOperator<DataSource> toBean, String... properties) throws SQLException {
        Database database = setup.server().createDatabase();
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("create table note (text varchar(100))");
        }
        pool = setup.pool().create(database, SIZE, setup.autoCommit());
        DataSource bean = toBean.apply(pool);
        inspector = new PoolInspector(database, pool, SIZE);
        context = new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext beans) -> beans.registerBean(
                        "dataSource", DataSource.class, () -> bean, definition -> definition.setDestroyMethodName("")))
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.application.name=shop",
                        "concordat.participant.writes-outside=allow",
                        "concordat.coordinator.urls=" + coordinator.url())
                .properties(properties)
                .run();
        jdbc = bean(JdbcTemplate.class);
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    /** Commits the work in two phases: the coordinator must know a transaction whose id was read. */
    void commit(GlobalTransactionOptions options, Runnable work) {
        bean(GlobalTransactionTemplate.class).execute(options, transaction -> {
            assertThat(Objects.requireNonNull(transaction).id()).isNotNull();
            work.run();
            return true;
        });
    }

    void abort(GlobalTransactionOptions options, Runnable work) {
        RuntimeException failure = new IllegalStateException("aborted by the test");
        assertThatThrownBy(() -> commit(options, () -> {
                    work.run();
                    throw failure;
                }))
                .isSameAs(failure);
    }

    void local(Runnable work) {
        local(TransactionDefinition.ISOLATION_DEFAULT, false, work);
    }

    void local(int isolation, boolean readOnly, Runnable work) {
        TransactionTemplate template = new TransactionTemplate(bean(PlatformTransactionManager.class));
        template.setIsolationLevel(isolation);
        template.setReadOnly(readOnly);
        template.executeWithoutResult(status -> work.run());
    }

    /** Inserts a note in a local transaction. */
    void write(String note) {
        local(() -> insert(note));
    }

    void insert(String note) {
        jdbc.update("insert into note values (?)", note);
    }

    @Nullable
    Integer read(String note) {
        return jdbc.queryForObject("select count(*) from note where text = ?", Integer.class, note);
    }

    /** Waits until this many copies of the note are committed. */
    void assertStored(String note, int copies) {
        eventually(() -> assertThat(inspector.count("note where text = '" + note + "'"))
                .as(note)
                .isEqualTo(copies));
    }

    static void eventually(ThrowingRunnable assertion) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(20))
                .untilAsserted(assertion);
    }

    @Override
    public void close() {
        try (coordinator) {
            context.close();
        } finally {
            Pool.close(pool);
        }
    }
}
