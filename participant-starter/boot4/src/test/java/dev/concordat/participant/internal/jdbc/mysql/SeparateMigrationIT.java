package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.spring.health.ParticipantHealth;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests a service whose schema a separate job migrates or cleans while it runs. */
@Tag("mysql")
@Tag("slow")
class SeparateMigrationIT {

    /** The poll would otherwise hide whether a first use creates the table. */
    private static final String NO_POLL = "concordat.recovery.interval=1h";

    private final StubCoordinator coordinator = new StubCoordinator();

    @TempDir
    Path scripts;

    enum Product {
        POSTGRESQL,
        MYSQL;

        Database createDatabase() {
            return this == MYSQL
                    ? MySqlServer.shared().createDatabase()
                    : PostgresServer.shared().createDatabase();
        }
    }

    @BeforeEach
    void writeScript() throws IOException {
        Files.writeString(scripts.resolve("V1__note.sql"), "create table note (text varchar(64) primary key)");
    }

    @AfterEach
    void stop() {
        coordinator.close();
    }

    @ParameterizedTest
    @EnumSource
    void jobMigratesTheEmptySchemaOfAHealthyService(Product product) {
        Database database = product.createDatabase();
        try (MySqlService service = new MySqlService(coordinator, Map.of("orders", database))) {
            assertThat(health(service)).isTrue();

            assertThat(job(database).migrate().migrationsExecuted).isOne();

            await().ignoreExceptions().until(() -> fence(database).isEmpty());
            service.send(Order.COMMIT, write(service));
            assertThat(fence(database)).containsExactly("work");
            assertThat(health(service)).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void firstBranchAndFirstOrderGetTheFenceTable(Product product) {
        Database orders = product.createDatabase();
        Database unused = product.createDatabase();
        try (MySqlService service =
                new MySqlService(coordinator, Map.of("orders", orders, "unused", unused), NO_POLL)) {
            job(orders).migrate();

            service.send(Order.COMMIT, write(service));
            assertThat(job(unused).migrate().migrationsExecuted).isOne();
            service.send(Order.ABORT, List.of(newKey("2")));

            assertThat(fence(orders)).containsExactlyInAnyOrder("work", "tombstone");
            assertThat(fence(unused)).containsExactly("tombstone");
        }
    }

    @ParameterizedTest
    @EnumSource
    void branchAfterACleanIsRefusedUntilARestart(Product product) {
        Database database = product.createDatabase();
        job(database).migrate();
        try (MySqlService service = new MySqlService(coordinator, Map.of("orders", database))) {
            job(database).clean();
            job(database).migrate();

            assertThatThrownBy(() -> Callee.prepareEarly(newKey("1"), () -> insert(service)))
                    .hasMessageContainingAll("concordat_fence does not exist", "restart this service");
            assertThatThrownBy(() -> write(service)).hasStackTraceContaining("restart this service");
            assertThat(health(service)).isFalse();
        }
        try (MySqlService service = new MySqlService(coordinator, Map.of("orders", database))) {
            service.send(Order.COMMIT, write(service));
            assertThat(fence(database)).containsExactly("work");
        }
    }

    private Flyway job(Database database) {
        return Flyway.configure()
                .dataSource(database.url(), database.user(), database.password())
                .locations("filesystem:" + scripts)
                .cleanDisabled(false)
                .load();
    }

    private static List<BranchKey> write(MySqlService service) {
        return service.call(() -> insert(service));
    }

    private static void insert(MySqlService service) {
        service.execute("orders", "insert into note values ('a')");
    }

    private static List<String> fence(Database database) {
        return new JdbcTemplate(JdbcFixture.dataSource(database))
                .query("select kind from concordat_fence", (row, number) -> row.getString(1));
    }

    private static boolean health(MySqlService service) {
        return new ParticipantHealth(service.bean(DataSourceRegistry.class), () -> null, Map::of, Map::of)
                .check()
                .up();
    }
}
