package dev.concordat.verification.reads;

import static dev.concordat.verification.reads.ReadingService.pool;
import static dev.concordat.verification.site.SharedServers.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.support.TransactionTemplate;

/** Data that is not from the snapshot fails a read, with any database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RightOrFailsCases {

    static final String BALANCE = "select balance from wallet";

    final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");
    Database database;
    ReadingService service;
    JdbcTemplate jdbc;

    abstract Database createDatabase();

    /** Creates an account that may select from {@code wallet} and, as far as needed, identify the database. */
    abstract Database createReader(Database owner, boolean identifies);

    void addBeans(GenericApplicationContext context) {}

    Database createWallet() {
        Database created = createDatabase();
        Schemas.migrate(
                created,
                "create table wallet (id int primary key, balance bigint)",
                "create table secret (id int)",
                "insert into wallet values (1, 100)");
        return created;
    }

    @BeforeAll
    void start() {
        database = createWallet();
        service = ReadingService.start("wallet", coordinator.url(), context -> {
            context.registerBean("main", DataSource.class, () -> pool(database), bean -> bean.setPrimary(true));
            context.registerBean("excluded", HikariDataSource.class, () -> pool(database));
            context.registerBean("lazy", DataSource.class, () -> {
                LazyConnectionDataSourceProxy lazy =
                        new LazyConnectionDataSourceProxy(context.getBean("main", DataSource.class));
                lazy.setReadOnlyDataSource(
                        new DriverManagerDataSource(database.url(), database.user(), database.password()));
                return lazy;
            });
            addBeans(context);
        });
        jdbc = service.jdbc("main");
    }

    @AfterAll
    void stop() {
        service.close();
        coordinator.close();
    }

    @BeforeEach
    void reset() {
        setBalance(100);
    }

    void setBalance(long balance) {
        execute(database, "update wallet set balance = " + balance);
    }

    static long balance(JdbcTemplate jdbc) {
        return Objects.requireNonNull(jdbc.queryForObject(BALANCE, Long.class));
    }

    static long inTransaction(DataSource dataSource, boolean readOnly) {
        TransactionTemplate local = new TransactionTemplate(new DataSourceTransactionManager(dataSource));
        local.setReadOnly(readOnly);
        return Objects.requireNonNull(local.execute(status -> balance(new JdbcTemplate(dataSource))));
    }

    void assertRejected(String sql, String message) {
        assertThatThrownBy(() -> service.read(() -> jdbc.queryForList(sql)), sql)
                .isExactlyInstanceOf(BranchRefusedException.class)
                .hasMessageContaining(message);
    }

    /** The change runs after the snapshot is taken, and before the query. */
    void assertChangeFailsTheRead(String query, String... change) {
        assertThatThrownBy(() -> service.read(() -> {
                    execute(database, change);
                    return jdbc.queryForList(query);
                }))
                .isInstanceOf(SnapshotUnavailableException.class)
                .hasMessageContaining("after the snapshot was taken");
    }

    @Test
    void queryOfAnExcludedPoolFailsTheRead() {
        assertThatThrownBy(() -> service.read(() -> WalletController.swallow(() -> balance(service.jdbc("excluded")))))
                .isExactlyInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("'excluded' is excluded");
    }

    @Test
    void excludedPoolKeepsItsClassItsWritesAndItsQueriesOutsideTheRead() throws Exception {
        JdbcTemplate excluded = new JdbcTemplate(service.context().getBean("excluded", HikariDataSource.class));

        assertThat(service.read(() -> {
                    excluded.update("update wallet set balance = 7");
                    return List.of(
                            balance(jdbc),
                            GlobalTransactionContext.outside(() -> balance(excluded))
                                    .call());
                }))
                .containsExactly(100L, 7L);
    }

    @Test
    void readOnlyTargetThatIsNoBeanFailsTheRead() {
        assertThatThrownBy(() -> service.read(() -> inTransaction(service.dataSource("lazy"), true)))
                .hasMessageContaining("the read-only target of the DataSource 'lazy'");
    }

    @Test
    void poolThatMayOnlyReadServesTheSnapshotAndReadsInTransactions() throws Exception {
        Database owner = createWallet();
        Database reader = createReader(owner, false);
        try (ReadingService split = ReadingService.start("split", coordinator.url(), context -> {
            context.registerBean("reader", DataSource.class, () -> pool(reader));
            context.registerBean("writer", DataSource.class, () -> pool(owner), bean -> bean.setPrimary(true));
        })) {
            assertThat(split.read(() -> {
                        execute(owner, "update wallet set balance = 7");
                        return List.of(
                                balance(split.jdbc("reader")),
                                inTransaction(split.dataSource("reader"), true),
                                balance(split.jdbc("writer")));
                    }))
                    .containsOnly(100L);
            assertThatThrownBy(() -> split.read(() -> split.jdbc("reader").queryForList("select * from secret")))
                    .isInstanceOf(DataAccessException.class)
                    .rootCause()
                    .hasMessageContaining("denied");
            for (Prepare prepare : List.of(Prepare.ON_RETURN, Prepare.ON_REQUEST)) {
                long sum = split.template()
                        .execute(
                                GlobalTransactionOptions.DEFAULTS.withPrepare(prepare),
                                transaction -> inTransaction(split.dataSource("reader"), true)
                                        + inTransaction(split.dataSource("reader"), false));
                assertThat(sum).isEqualTo(14);
            }
        }
    }

    @Test
    void serviceWhoseOnlyPoolMayOnlyReadServesTheSnapshot() throws Exception {
        Database reader = createReader(database, true);
        try (ReadingService reports = ReadingService.start(
                "reports",
                coordinator.url(),
                context -> context.registerBean("reader", DataSource.class, () -> pool(reader)))) {
            assertThat(reports.read(() -> {
                        setBalance(7);
                        return balance(reports.jdbc("reader"));
                    }))
                    .isEqualTo(100);
        }
    }

    @Test
    void copyThatIsRenamedIntoPlaceFailsTheRead() {
        execute(
                database,
                "create table price (cents int)",
                "insert into price values (1)",
                "create table price_new (cents int)");

        assertChangeFailsTheRead(
                "select * from price",
                "insert into price_new select * from price",
                "alter table price rename to price_old",
                "alter table price_new rename to price");
    }

    @Test
    void viewThatIsReplacedFailsTheRead() {
        execute(
                database,
                "create table blue (n int)",
                "create table green (n int)",
                "create view live as select n from blue");

        assertChangeFailsTheRead("select * from live", "create or replace view live as select n from green");
    }
}
