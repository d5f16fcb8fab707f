package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.outbox.internal.store.HeldRows;
import dev.concordat.outbox.internal.store.LegacyHeldRows;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.PostgresServer;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** Tests the commit of held messages while one of a service's databases cannot be searched. */
@Tag("slow")
class HeldOnStandbyIT {

    private final TransactionId transaction =
            TransactionId.of(System.currentTimeMillis(), new byte[TransactionId.RANDOM_BYTES]);
    private final BranchKey current = key("1.0outbox2");
    private final BranchKey legacy = key("2.0outbox");

    @AutoClose
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");

    @AutoClose
    private final LocalPostgres primary = LocalPostgres.start();

    @Test
    void commitIsRetriedUntilAllDatabasesCanBeSearched() {
        Database database = databaseWithHeldMessages();
        try (LocalPostgres standby = primary.startStandby();
                HikariDataSource second = pool(standby.copyOf(database));
                ConfigurableApplicationContext service = start(second)) {
            HeldRows rows = service.getBean(HeldRows.class);
            LegacyHeldRows legacyRows = service.getBean(LegacyHeldRows.class);
            assertThat(List.of(
                            rows.commit(current).result(),
                            legacyRows.commit(legacy).result()))
                    .containsOnly(CommitResult.RETRY);

            standby.promote();
            BrokerCases.eventually()
                    .ignoreExceptions()
                    .until(() -> rows.commit(current).result() == CommitResult.DONE);
            assertThat(legacyRows.commit(legacy).result()).isEqualTo(CommitResult.DONE);
            assertThat(new JdbcTemplate(second).queryForList("select id from concordat_outbox where held_by is null"))
                    .hasSize(2);

            BranchKey lost = key("3.0outbox2");
            assertThat(rows.commit(lost).result()).isEqualTo(CommitResult.HAZARD);
            service.getBean(Databases.class).expect("scopedDataSource");
            assertThat(rows.commit(lost).result()).isEqualTo(CommitResult.RETRY);
        }
    }

    private Database databaseWithHeldMessages() {
        Database database = primary.createDatabase();
        try (HikariDataSource pool = pool(database)) {
            new ResourceDatabasePopulator(new ClassPathResource("db/outbox/postgresql/R__concordat_outbox.sql"))
                    .execute(pool);
            for (BranchKey branch : List.of(current, legacy)) {
                new JdbcTemplate(pool)
                        .update(
                                "insert into concordat_outbox (participant, channel, message_id, destination, lane, held_by, held_millis, size, metadata)"
                                        + " values ('shop', 'none', 'id', 'orders', 0, ?, 600000, 2, '{}')",
                                branch.toString());
            }
        }
        return database;
    }

    private ConfigurableApplicationContext start(HikariDataSource second) {
        return new SpringApplicationBuilder(Shop.class)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(
                            "first",
                            HikariDataSource.class,
                            () -> pool(PostgresServer.shared().createDatabase()),
                            bean -> bean.setPrimary(true));
                    context.registerBean("second", HikariDataSource.class, () -> second);
                })
                .run(
                        "--spring.autoconfigure.exclude=" + Shop.JPA,
                        "--spring.main.web-application-type=none",
                        "--concordat.participant.drain=0s",
                        "--concordat.coordinator.urls=" + coordinator.url());
    }

    private BranchKey key(String branch) {
        return new BranchKey(transaction, new BranchId(branch));
    }

    private static HikariDataSource pool(Database database) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMinimumIdle(0);
        return pool;
    }
}
