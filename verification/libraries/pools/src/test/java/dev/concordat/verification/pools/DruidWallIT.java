package dev.concordat.verification.pools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.filter.stat.StatFilter;
import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallFilter;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.lock.FencingTokens;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that Druid's wall checks the application's SQL, and not the starter's. */
@Tag("campaign")
class DruidWallIT {

    private static final GlobalTransactionOptions DEFAULTS = GlobalTransactionOptions.DEFAULTS;
    private static final String INJECTED = "select balance from account where id = 2 or 1 = 1 -- comment";

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, DATASOURCE_PROXY", "MARIADB, P6SPY"})
    void wallRejectsOnlyTheApplicationsSql(Server server, JdbcProxy proxy) throws SQLException {
        Database database = RunningService.createDatabase(server);
        try (DruidDataSource pool = (DruidDataSource) Pool.DRUID.create(database, 4, true)) {
            pool.setFilters("stat,wall");
            try (RunningService service = RunningService.start(
                    proxy.wrap(pool),
                    "concordat.participant.snapshots=true",
                    "concordat.participant.lock-timeout=1s")) {
                Supplier<Integer> deposit =
                        () -> service.jdbc().update("update account set balance = balance + ? where id = 1", 1);
                List<GlobalTransactionOptions> kinds = List.of(
                        DEFAULTS,
                        DEFAULTS.withPrepare(Prepare.ON_RETURN),
                        DEFAULTS.withLocks("account"),
                        DEFAULTS.withIdempotencyKey("key"));
                kinds.forEach(options -> service.inBranch(options, deposit));
                assertThat(service.inConsistentRead(service::balance)).isEqualTo(kinds.size());

                assertExplainsALockWait(service, deposit);
                assertThat(pool.unwrap(WallFilter.class).getViolationCount()).isZero();

                for (Supplier<?> query : List.<Supplier<?>>of(
                        () -> service.jdbc().queryForList(INJECTED),
                        () -> service.jdbc().queryForList(INJECTED, new Object[0]))) {
                    assertRejected(query);
                    assertRejected(() -> service.inBranch(DEFAULTS, query));
                    assertRejected(() -> service.inBranch(DEFAULTS.withPrepare(Prepare.ON_REQUEST), query));
                    assertRejected(() -> service.inConsistentRead(query));
                }
                assertRollsBackTheStartersWrites(service);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyFeatureWorksBehindTheWall(Server server) throws SQLException {
        WallFilter wall = new WallFilter();
        try (ShopOnPool shop = new ShopOnPool(
                new PoolSetup(server, Pool.DRUID, true, JdbcProxy.NONE),
                pool -> {
                    ((DruidDataSource) pool).setProxyFilters(List.of(new StatFilter(), wall));
                    return pool;
                },
                "concordat.participant.snapshots=true",
                "concordat.one-phase-commit=true")) {
            for (Scenario scenario : Scenario.values()) {
                scenario.run(shop);
            }
        }
        assertThat(wall.getViolationCount()).isZero();
    }

    /** Druid reads the database's name when it prepares a statement, and pgjdbc queries it once per connection. */
    @Test
    void everyFeatureWorksOnANewConnection() throws SQLException {
        try (ShopOnPool shop = new ShopOnPool(
                new PoolSetup(Server.POSTGRESQL, Pool.DRUID, true, JdbcProxy.NONE),
                "concordat.participant.snapshots=true",
                "concordat.one-phase-commit=true")) {
            DruidDataSource druid = shop.bean(DataSource.class).unwrap(DruidDataSource.class);
            for (Scenario scenario : Scenario.values()) {
                druid.shrink();
                scenario.run(shop);
            }

            shop.write("note");
            shop.bean(GlobalTransactionTemplate.class).execute(DEFAULTS.withSnapshot("shop"), transaction -> {
                druid.shrink();
                shop.local(() -> assertThat(shop.read("note")).isOne());
                shop.local(() -> {
                    assertThat(shop.jdbc.execute((ConnectionCallback<String>) Connection::getSchema))
                            .isEqualTo("public");
                    assertThat(shop.read("note")).isOne();
                });
                return true;
            });
        }
    }

    @ParameterizedTest
    @EnumSource
    void poolOfDruidsBootStarterWorks(Server server) {
        try (RunningService service = RunningService.start(
                RunningService.createDatabase(server),
                "spring.datasource.druid.filter.stat.enabled=true",
                "spring.datasource.druid.filter.wall.enabled=true",
                "concordat.participant.snapshots=true")) {
            service.deposit();

            assertThat(service.inConsistentRead(service::balance)).isOne();
            assertRejected(() -> service.inBranch(DEFAULTS, () -> service.jdbc().queryForList(INJECTED)));
        }
    }

    /** The second branch waits for the first, which the starter finds by inspecting the server. */
    private static void assertExplainsALockWait(RunningService service, Supplier<Integer> deposit) {
        TransactionTemplate local = service.context().getBean(TransactionTemplate.class);
        assertThatThrownBy(() -> service.context()
                        .getBean(GlobalTransactionTemplate.class)
                        .execute(DEFAULTS.withPrepare(Prepare.ON_RETURN), transaction -> {
                            local.execute(status -> deposit.get());
                            return local.execute(status -> deposit.get());
                        }))
                .hasStackTraceContaining("1 of the same transaction");
    }

    /** Druid sees no statement in this transaction, and would skip its rollback. */
    private static void assertRollsBackTheStartersWrites(RunningService service) {
        FencingTokens tokens = service.context().getBean(FencingTokens.class);
        service.context().getBean(TransactionTemplate.class).executeWithoutResult(status -> {
            tokens.check("account", 7);
            status.setRollbackOnly();
        });
        assertThat(service.jdbc().queryForList("select token from concordat_lock_token"))
                .isEmpty();
    }

    private static void assertRejected(Supplier<?> work) {
        assertThatThrownBy(work::get).hasStackTraceContaining("sql injection violation");
    }
}
