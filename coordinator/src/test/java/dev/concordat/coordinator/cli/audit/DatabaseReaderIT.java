package dev.concordat.coordinator.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.FenceRow;
import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.PlanCost;
import dev.concordat.verification.support.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests reading a real database, including how results beyond the limits are reported. */
@Timeout(60)
@Tag("postgresql")
@Tag("slow")
class DatabaseReaderIT {

    private static final Path FENCE =
            Path.of("../db-migrations/src/main/resources/db/participant/V1__concordat_fence.sql");
    private static final ReadLimits SMALL = new ReadLimits(3, 2, 2);
    private static final Duration HOUR = Duration.ofHours(1);

    private final Database database = PostgresServer.shared().createDatabase();
    private final List<String> prepared = new ArrayList<>();

    @BeforeEach
    void fence() throws Exception {
        run(Files.readString(FENCE));
        run("create table touched(n int)");
    }

    /** Rolls back all prepared transactions even if one rollback fails, because the whole server shares the slots. */
    @AfterEach
    void rollBackPrepared() {
        assertThat(prepared).allSatisfy(gid -> run("rollback prepared '" + gid + "'"));
    }

    @Test
    void catalogQueriesCostLessThanHalfOfTheJitThreshold() throws SQLException {
        try (Connection connection = database.connect()) {
            assertThat(List.of(PostgresReader.SERVER, PostgresReader.PREPARED))
                    .allSatisfy(sql ->
                            assertThat(PlanCost.generic(connection, sql)).isLessThan(PlanCost.JIT_THRESHOLD / 2));
        }
    }

    @Test
    void readsTheRiskOfAnAsynchronousStandby() throws SQLException {
        try (LocalPostgres server = LocalPostgres.start();
                Connection admin = server.admin().connect()) {
            PostgresReader reader = new PostgresReader();
            assertThat(reader.server(admin).replicationRisks()).isEmpty();

            Queries.execute(admin, "select pg_create_physical_replication_slot('standby')");

            assertThat(reader.server(admin).replicationRisks())
                    .singleElement()
                    .asString()
                    .contains("its standby would be asynchronous");
        }
    }

    @Test
    void readsAllRowsUpToTheLimit() throws SQLException {
        rows(3, "bank-1");

        assertThat(reader(SMALL).readRecent(HOUR).fence()).hasSize(3);
        assertThat(reader(SMALL).readRecent(HOUR).truncated()).isFalse();
        assertThat(reader(SMALL).readByIds(transactions(3)).fence()).hasSize(3);
        assertThat(reader(SMALL).readByIds(transactions(3)).truncated()).isFalse();
    }

    @Test
    void reportsTruncationAtOneRowOverTheLimit() throws SQLException {
        rows(4, "bank-1");

        DatabaseReading recent = reader(SMALL).readRecent(HOUR);
        assertThat(recent.fence()).hasSize(3);
        assertThat(recent.truncated()).isTrue();
        DatabaseReading requested = reader(SMALL).readByIds(transactions(4));
        assertThat(requested.fence()).hasSize(3);
        assertThat(requested.truncated()).isTrue();
    }

    @Test
    void readsTheNewestRowsWhenOverTheLimit() throws SQLException {
        rows(4, "bank-1");
        run("update concordat_fence set created_at = now() - interval '10 minutes' where transaction_id = '" + id(2)
                + "'");

        assertThat(reader(SMALL).readRecent(HOUR).fence())
                .extracting(row -> row.name().transaction())
                .doesNotContain(id(2))
                .hasSize(3);
    }

    @Test
    void splitsManyTransactionsIntoSeveralQueries() throws SQLException {
        rows(2_500, "bank-1");

        DatabaseReading requested = reader(ReadLimits.DEFAULT).readByIds(transactions(2_500));

        assertThat(requested.fence())
                .extracting(FenceRow::name)
                .doesNotHaveDuplicates()
                .hasSize(2_500);
        assertThat(requested.truncated()).isFalse();
    }

    @Test
    void readsOnlyRecentRowsOfThisCluster() throws SQLException {
        rows(3, "bank-1");
        run("update concordat_fence set coordinator = 'other' where transaction_id = '" + id(0) + "'");
        run("update concordat_fence set created_at = now() - interval '2 hours' where transaction_id = '" + id(1)
                + "'");

        DatabaseReading recent = reader(SMALL).readRecent(HOUR);

        assertThat(recent.fence()).extracting(row -> row.name().transaction()).containsExactly(id(2));
        assertThat(recent.foreignRows()).isOne();
        assertThat(recent.oldestRow()).isBefore(Instant.now().minusSeconds(7_000));
    }

    @Test
    void listsParticipantsFromTheWholeFenceTable() throws SQLException {
        rows(1, "bank-1");
        rows(1, "bank-2");
        run("update concordat_fence set created_at = now() - interval '2 days'");

        DatabaseReading recent = reader(SMALL).readRecent(HOUR);

        assertThat(recent.fence()).isEmpty();
        assertThat(recent.participants()).containsExactly("bank-1", "bank-2");
        assertThat(recent.truncated()).isFalse();
    }

    @Test
    void limitsTheNumberOfParticipantsRead() throws SQLException {
        rows(1, "bank-1");
        rows(1, "bank-2");
        rows(1, "bank-3");

        assertThat(reader(SMALL).readRecent(HOUR).participants()).hasSize(2);
        assertThat(reader(SMALL).readRecent(HOUR).truncated()).isFalse();
    }

    @Test
    void readsAllPreparedTransactionsUpToTheLimit() throws SQLException {
        prepare("concordat:main:" + id(0) + ":1:bank-1:30000");
        prepare("concordat:whatever");
        prepare("somebody else's");

        DatabaseReading recent = reader(SMALL).readRecent(HOUR);

        assertThat(recent.prepared())
                .extracting(branch -> branch.name().transaction())
                .containsExactly(id(0));
        assertThat(recent.prepared()).extracting(PreparedBranch::tables).containsExactly(List.of("touched"));
        assertThat(recent.unreadable()).containsExactly("concordat:whatever");
        assertThat(recent.preparedTruncated()).isFalse();
    }

    @Test
    void reportsTruncationAtOnePreparedTransactionOverTheLimit() throws SQLException {
        for (int i = 0; i < 3; i++) {
            prepare("concordat:main:" + id(i) + ":1:bank-1:30000");
        }

        DatabaseReading recent = reader(SMALL).readRecent(HOUR);

        assertThat(recent.prepared()).hasSize(2);
        assertThat(recent.preparedTruncated()).isTrue();
    }

    @Test
    void detectsAMissingFenceTable() throws SQLException {
        run("drop table concordat_fence");

        DatabaseReading recent = reader(SMALL).readRecent(HOUR);

        assertThat(recent.hasFence()).isFalse();
        assertThat(recent.fence()).isEmpty();
        assertThat(recent.oldestRow()).isNull();
    }

    @Test
    void skipsTheRowsOfOnePhaseCommits() throws SQLException {
        rows(1, "bank-1");
        assertThat(reader(SMALL).readRecent(HOUR).fence()).hasSize(1);

        run("update concordat_fence set branch = 'onephase'");

        assertThat(reader(SMALL).readRecent(HOUR).fence()).isEmpty();
    }

    @Test
    void reportsAMalformedFenceRow() throws SQLException {
        run("insert into concordat_fence values ('not a transaction', '1', 'bank-1', 'work', 'main')");

        assertThatThrownBy(() -> reader(SMALL).readRecent(HOUR))
                .isInstanceOf(ClientFailure.class)
                .hasMessageContaining("holds a row that no participant writes");
    }

    @Test
    void distinguishesACloneAndRejectsAStandby() {
        try (LocalPostgres server = LocalPostgres.start()) {
            Database original = server.createDatabase();
            try (LocalPostgres copy = server.startStandby()) {
                DatabaseReader ofCopy = reader(copy.copyOf(original), SMALL);
                assertThatThrownBy(() -> ofCopy.readRecent(HOUR))
                        .isInstanceOf(ClientFailure.class)
                        .hasMessageContaining("is a standby");

                copy.promote();

                assertThat(ofCopy.readRecent(HOUR).server().server())
                        .isNotEqualTo(reader(original, SMALL)
                                .readRecent(HOUR)
                                .server()
                                .server());
            }
        }
    }

    @Test
    void readsAllStepsOfARequestedSagaBeyondTheLimit() throws Exception {
        run(Files.readString(Path.of("../db-migrations/src/main/resources/db/tcc/postgresql/R__concordat_tcc.sql")));
        run(
                "insert into concordat_tcc (transaction_id, branch, participant, coordinator, name, state, timeout_ms, created_at)"
                        + " select '" + id(1)
                        + "', n || '.0s.0tcc', 'bank-1', 'concordat', 'book', 'tried', 1, to_timestamp(n)"
                        + " from generate_series(1, 3) n");

        assertThat(reader(SMALL).readRecent(HOUR).prepared()).hasSize(2);
        assertThat(reader(SMALL).readByIds(List.of(id(1))).prepared())
                .map(step -> Objects.requireNonNull(step.tcc()).createdAt().getEpochSecond())
                .containsExactlyInAnyOrder(1L, 2L, 3L);
    }

    private DatabaseReader reader(ReadLimits limits) {
        return reader(database, limits);
    }

    private static DatabaseReader reader(Database target, ReadLimits limits) {
        Secrets secrets = new Secrets(null, target.password(), null);
        return new DatabaseReader("db", DatabaseUrl.parse(target.url()), "main", target.user(), secrets, limits);
    }

    private void rows(int count, String participant) throws SQLException {
        run(transactions(count).stream()
                .map(id -> "('" + id + "', '1', '" + participant + "', 'work', 'main')")
                .collect(Collectors.joining(",", "insert into concordat_fence values ", "")));
    }

    private void prepare(String gid) throws SQLException {
        String quoted = gid.replace("'", "''");
        run("begin; insert into touched values (1); prepare transaction '" + quoted + "'");
        prepared.add(quoted);
    }

    private void run(String sql) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static List<TransactionId> transactions(int count) {
        List<TransactionId> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(id(i));
        }
        return all;
    }

    private static TransactionId id(int number) {
        return TransactionId.parse("01JD7V9K2M" + String.format("%016d", number));
    }
}
