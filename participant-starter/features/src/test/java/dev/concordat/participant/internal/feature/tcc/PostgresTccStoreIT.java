package dev.concordat.participant.internal.feature.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.CountingProxy;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.net.URI;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Tests the cost of closing TCC records, in rows read and in round trips. */
@Tag("postgresql")
class PostgresTccStoreIT {

    private static final Gid.Owner OWNER = new Gid.Owner("main", new ParticipantName("seats"));
    private static final int BACKLOG = 1_000;

    private final Database database = PostgresServer.shared().createDatabase();
    private final int port =
            URI.create(database.url().substring("jdbc:".length())).getPort();
    private final CountingProxy wire = new CountingProxy(port);
    private final SingleConnectionDataSource dataSource = new SingleConnectionDataSource(
            database.url().replace(":" + port + "/", ":" + wire.port() + "/"),
            database.user(),
            database.password(),
            true);
    private final JdbcTemplate jdbc = new JdbcTemplate(dataSource);
    private TccStore store;

    @BeforeEach
    void openBacklog() {
        store = new TccSchema(OWNER, true, () -> new JdbcFixture(database).withTables())
                .open(dataSource)
                .orElseThrow();
        jdbc.execute("analyze concordat_tcc");
        jdbc.batchUpdate(
                "insert into concordat_tcc " + TccStore.COLUMNS
                        + " values (?, ?, ?, 'main', 'debit', 'tried', '[]', 1)",
                IntStream.range(0, BACKLOG)
                        .mapToObj(i -> store.keyParameters(key(i)))
                        .toList());
    }

    @AfterEach
    void close() {
        dataSource.destroy();
        wire.close();
    }

    @Test
    void closingARecordDoesNotReadTheOtherOpenOnes() throws SQLException {
        dataSource.getConnection().setAutoCommit(false);
        long before = rowsRead();

        assertThat(store.close(key(1), TccStore.State.CONFIRMED)).isPresent();
        assertThat(store.close(key(2), TccStore.State.CANCELLED)).isPresent();
        store.recordFailure(key(3), "planned");

        assertThat(rowsRead() - before).isBetween(3L, 10L);
    }

    @Test
    void waitingStepsAreListedLastAndOnlyOnRequest() {
        jdbc.update(
                "update concordat_tcc set branch = '1.0s.0tcc' where transaction_id <> ?",
                key(7).transaction().value());
        BranchKey failing = key(5).withBranch(new BranchId("1.0s.0tcc"));
        store.recordFailure(failing, "planned");

        assertThat(store.listOpen(false))
                .extracting(open -> open.branch().branch())
                .containsExactly(key(7), failing);
        assertThat(store.listOpen(true))
                .extracting(open -> open.branch().branch())
                .hasSize(BACKLOG)
                .startsWith(key(7), failing);
    }

    @Test
    void successiveListingsReachEveryWaitingStep() {
        jdbc.update("insert into concordat_tcc " + TccStore.COLUMNS
                + " select transaction_id, n || '.0s.0tcc', participant, coordinator, name, state, arguments, timeout_ms"
                + " from concordat_tcc, generate_series(1, 11) n");

        Set<BranchKey> listed = IntStream.range(0, 2)
                .mapToObj(scan -> store.listOpen(true))
                .flatMap(List::stream)
                .map(open -> open.branch().branch())
                .collect(Collectors.toSet());

        assertThat(listed.size()).isEqualTo(12 * BACKLOG);
    }

    @Test
    void confirmsABatchDurablyInOneRoundTripAlsoIfThePoolHasNoAutoCommit() throws SQLException {
        store.close(key(2), TccStore.State.CANCELLED);
        dataSource.getConnection().setAutoCommit(false);
        wire.reset();

        Set<BranchKey> closed = store.confirmAll(List.of(key(1), key(2), key(3), key(BACKLOG)));

        assertThat(wire.roundTrips()).isOne();
        assertThat(closed).containsExactlyInAnyOrder(key(1), key(3));
        assertThat(dataSource.getConnection().getAutoCommit()).isFalse();
        dataSource.getConnection().rollback();
        assertThat(jdbc.queryForList(
                        "select state || ' ' || kind from concordat_tcc join concordat_fence using (transaction_id) order by transaction_id",
                        String.class))
                .containsExactly("confirmed work", "cancelled tombstone", "confirmed work");
    }

    private long rowsRead() {
        return Objects.requireNonNull(jdbc.queryForObject(
                "select seq_tup_read + idx_tup_fetch from pg_stat_xact_user_tables where relname = 'concordat_tcc'",
                Long.class));
    }

    private static BranchKey key(int number) {
        return new BranchKey(TransactionId.of(number, new byte[TransactionId.RANDOM_BYTES]), new BranchId("1.0tcc"));
    }
}
