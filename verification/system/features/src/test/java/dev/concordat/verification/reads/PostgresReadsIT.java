package dev.concordat.verification.reads;

import static dev.concordat.verification.site.SharedServers.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.probe.UnseenClient;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.LocalPostgres;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.core.simple.SimpleJdbcCall;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests consistent reads on PostgreSQL, with the coordinator of the test kit. */
@Tag("postgresql")
class PostgresReadsIT extends ConsistentReadCases {

    private final LocalPostgres postgres = closeLater(InstalledPostgres.preferredIn(LocalPostgres::start));
    private final InMemoryCoordinator coordinator = closeLater(new InMemoryCoordinator("concordat"));

    @Override
    Database createDatabase() {
        return postgres.createDatabase();
    }

    @Override
    Map<String, String> startCoordinators() {
        return Map.of("concordat.coordinator.urls", coordinator.url().toString());
    }

    @Test
    void restartedDatabaseFailsTheReadAndARetrySucceeds() throws SQLException {
        assertThatThrownBy(() -> read(() -> {
                    postgres.stop();
                    postgres.restart();
                    return front.call(a, "read-only");
                }))
                .isInstanceOf(SnapshotUnavailableException.class)
                .hasMessageContaining("restarted");

        for (WalletService service : List.of(a, b, secondB)) {
            service.bean(DataSource.class)
                    .unwrap(HikariDataSource.class)
                    .getHikariPoolMXBean()
                    .softEvictConnections();
        }
        await().atMost(LIMIT).ignoreExceptions().until(() -> {
            transfer();
            return read(() -> front.call(a, "jdbc") + front.call(b, "jdbc")) == 200;
        });
    }

    @ParameterizedTest
    @CsvSource({"0000000000000000, reused", "not-a-hash, malformed"})
    void importRejectsAHandleWithAnotherHash(String hash, String cause) throws Exception {
        String body = read(() -> {
            String header = BranchScope.current()
                    .flatMap(BranchScope::snapshot)
                    .orElseThrow()
                    .format();
            return Objects.requireNonNull(UnseenClient.builder()
                    .build()
                    .get()
                    .uri("http://127.0.0.1:" + a.port() + "/jdbc")
                    .header(ReadOnlyHeader.NAME, header.replaceAll("\\.[0-9a-f]{16}", "." + hash))
                    .exchange((request, response) -> String.valueOf(response.bodyTo(String.class))));
        });

        assertThat(body).contains("not-in-snapshot", cause);
    }

    @Test
    void unwrappedConnectionAndSavepointsReadTheSnapshot() throws Exception {
        List<Long> seen = read(a, BOTH, () -> {
            execute(databaseA, "update wallet set balance = 7");
            try (Connection connection = a.bean(DataSource.class).getConnection()) {
                long direct = balance(((ConnectionProxy) connection).getTargetConnection());
                connection.setAutoCommit(false);
                connection.rollback(connection.setSavepoint());
                long first = balance(connection);
                connection.commit();
                return List.of(direct, first, balance(connection));
            }
        });

        assertThat(seen).containsOnly(100L);
    }

    @Test
    void statementReadsTheSnapshotOnlyDuringTheRead() throws Exception {
        try (Connection connection = a.bean(DataSource.class).getConnection();
                PreparedStatement earlier = connection.prepareStatement("select balance from wallet")) {
            assertThat(balance(earlier)).isEqualTo(100);

            AtomicReference<PreparedStatement> later = new AtomicReference<>();
            read(a, BOTH, () -> {
                execute(databaseA, "update wallet set balance = 7");
                assertThat(balance(earlier)).isEqualTo(100);
                assertThat(earlier.getConnection()).isSameAs(connection);
                later.set(connection.prepareStatement("select balance from wallet"));
                return 0;
            });

            assertThat(List.of(balance(earlier), balance(Objects.requireNonNull(later.get()))))
                    .containsOnly(7L);
        }
    }

    @Test
    void localTransactionThatOutlivesItsReadIsRejected() throws Exception {
        try (Connection connection = a.bean(DataSource.class).getConnection()) {
            connection.setAutoCommit(false);
            read(a, BOTH, () -> balance(connection));

            assertThatThrownBy(() -> balance(connection)).hasMessageContaining("both inside and outside the snapshot");
            assertThatThrownBy(connection::commit).hasMessageContaining("both inside and outside the snapshot");
        }
    }

    private static long balance(PreparedStatement query) throws SQLException {
        try (ResultSet row = query.executeQuery()) {
            row.next();
            return row.getLong(1);
        }
    }

    @Test
    void simpleJdbcCallAtTheStartOfALocalTransactionReadsTheSnapshot() throws Exception {
        execute(databaseA, "create function total() returns bigint language sql as 'select balance from wallet'");
        SimpleJdbcCall total = new SimpleJdbcCall(a.bean(DataSource.class)).withFunctionName("total");

        long seen = read(a, BOTH, () -> {
            execute(databaseA, "update wallet set balance = 7");
            return a.bean(TransactionTemplate.class)
                    .execute(status -> Objects.requireNonNull(total.executeFunction(Long.class)));
        });

        assertThat(seen).isEqualTo(100);
    }

    @Test
    void propertiesThatTheDriverQueriesDoNotPreventTheImport() throws Exception {
        long seen = read(a, BOTH, () -> {
            execute(databaseA, "update wallet set balance = 7");
            try (Connection connection = a.bean(DataSource.class).getConnection()) {
                connection.setAutoCommit(false);
                assertThat(connection.getCatalog()).isEqualTo(databaseA.name());
                assertThat(connection.getSchema()).isEqualTo("public");
                assertThat(connection.getMetaData().getMaxColumnsInIndex()).isPositive();
                connection.setReadOnly(true);
                return balance(connection);
            }
        });

        assertThat(seen).isEqualTo(100);
    }

    @Test
    void localTransactionThatSetsItsSchemaFirstReadsTheSnapshot() throws Exception {
        execute(databaseA, "create schema tenant; create table tenant.wallet as select 50 as balance");

        long seen = read(a, BOTH, () -> {
            execute(databaseA, "update tenant.wallet set balance = 7");
            try (Connection connection = a.bean(DataSource.class).getConnection()) {
                connection.setAutoCommit(false);
                connection.setSchema("tenant");
                assertThat(connection.getSchema()).isEqualTo("tenant");
                return balance(connection);
            }
        });

        assertThat(seen).isEqualTo(50);
    }

    @Test
    void failedImportRejectsTheQueryButNotTheSchemaChangeBeforeIt() {
        AtomicBoolean schemaSet = new AtomicBoolean();

        assertThatThrownBy(() -> read(secondB, BOTH.withSnapshot("wallet-a"), () -> {
                    try (Connection connection = secondB.bean(DataSource.class).getConnection()) {
                        connection.setAutoCommit(false);
                        connection.setSchema("public");
                        connection.commit();
                        schemaSet.set(true);
                        return balance(connection);
                    }
                }))
                .hasMessageContaining("'wallet-b' is not in the snapshot");

        assertThat(schemaSet).isTrue();
    }

    private static long balance(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select balance from wallet")) {
            row.next();
            return row.getLong(1);
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void readThroughAClientWithoutPropagationLogsAWarning(CapturedOutput output) throws Exception {
        read(front, BOTH.withName("propagated"), () -> front.call(a, "jdbc"));
        read(
                front,
                BOTH.withName("hand-built"),
                () -> UnseenClient.builder()
                        .build()
                        .get()
                        .uri("http://127.0.0.1:" + a.port() + "/jdbc")
                        .retrieve()
                        .toBodilessEntity());

        assertThat(output)
                .contains("did not use its snapshot", "name=hand-built")
                .doesNotContain("name=propagated");
    }

    @Test
    void rejectionNamesNoTransaction() {
        assertThatThrownBy(() -> read(() -> front.call(a, "add/1")))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageNotContaining("Global transaction 0");
    }

    @Test
    void kitFailsOneSnapshotOnRequest() {
        GlobalTransactionTemplate template = front.bean(GlobalTransactionTemplate.class);
        coordinator.faults().failNextSnapshot();

        assertThatThrownBy(() -> template.execute(BOTH, transaction -> 0))
                .isInstanceOf(SnapshotUnavailableException.class)
                .hasMessageContaining("The test has made");
    }

    @Test
    void driverThatSetsSavepointsAutomaticallyReadsTheSnapshot() throws Exception {
        Database plain = createDatabase();
        execute(plain, "create table wallet as select 100 as balance");
        Database database = new Database(
                plain.name(),
                plain.url() + (plain.url().contains("?") ? "&" : "?") + "autosave=always",
                plain.user(),
                plain.password());
        try (WalletService service = WalletService.start("autosave", null, true, coordinators, database)) {
            List<Long> seen = service.bean(GlobalTransactionTemplate.class)
                    .execute(BOTH.withSnapshot("autosave"), transaction -> {
                        execute(plain, "update wallet set balance = 7");
                        try (Connection connection =
                                service.bean(DataSource.class).getConnection()) {
                            long first = balance(connection);
                            connection.setAutoCommit(false);
                            assertThatThrownBy(
                                            () -> connection.createStatement().execute("select missing"))
                                    .isInstanceOf(SQLException.class);
                            return List.of(first, balance(connection));
                        }
                    });

            assertThat(seen).containsOnly(100L);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "refresh materialized view report",
        "drop materialized view report; create materialized view report as table wallet"
    })
    void viewThatIsRebuiltFailsOnlyTheReadsThatUseIt(String rebuild) {
        execute(databaseA, "create materialized view if not exists report as table wallet");

        assertThatThrownBy(() -> read(a, BOTH, () -> {
                    execute(databaseA, rebuild, "create index on wallet (balance)");
                    assertThatCode(() -> a.call(a, "read-only")).doesNotThrowAnyException();
                    return a.bean(JdbcClient.class).sql("table report").query().listOfRows();
                }))
                .isInstanceOf(SnapshotUnavailableException.class)
                .hasMessageContaining("report");
    }
}
