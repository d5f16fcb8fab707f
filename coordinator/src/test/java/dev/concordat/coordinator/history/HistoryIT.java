package dev.concordat.coordinator.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.history.HistoryReader.HistoryPage;
import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Label;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.OperatorAbort;
import dev.concordat.coordinator.transaction.Resolution;
import dev.concordat.coordinator.transaction.Status;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Tests the history in a real database: rows are written once, found by every criterion, and purged on time. */
@Timeout(300)
@Tag("slow")
@Tag("postgresql")
class HistoryIT {

    private static final Duration LONG = Duration.ofDays(10_000);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Database database = PostgresServer.shared().createDatabase();
    private HistoryFixture site = new HistoryFixture(database, LONG);
    private ManualClockLog log = new ManualClockLog(site.backlog());

    @BeforeEach
    void lead() {
        log.lead();
    }

    @AfterEach
    void close() {
        site.close();
    }

    private static TransactionSearch all(int limit, @Nullable TransactionId after) {
        return new TransactionSearch(new TimeRange(null, null), null, null, null, null, null, limit, after);
    }

    private List<String> found(TransactionSearch search) {
        return site.reader().search(search).items().stream()
                .map(item -> item.view().transaction())
                .toList();
    }

    private @Nullable TransactionView shown(TransactionId id) {
        HistoryReader.StoredTransaction storedTransaction = site.reader().find(id);
        return storedTransaction == null
                ? null
                : storedTransaction.transaction().view();
    }

    private void awaitRows(int count) {
        await().atMost(TIMEOUT).until(() -> count("select count(*) from history_transaction") == count);
    }

    private long count(String sql) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            if (!statement.execute("select to_regclass('history_transaction') is not null")) {
                return -1;
            }
            try (ResultSet exists = statement.getResultSet()) {
                exists.next();
                if (!exists.getBoolean(1)) {
                    return -1;
                }
            }
            try (ResultSet rows = statement.executeQuery(sql)) {
                rows.next();
                return rows.getLong(1);
            }
        }
    }

    private void run(String sql) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void aTransactionIsShownAsTheCoordinatorsShowedIt() {
        TransactionId id = log.commitNamed("order", "bank-a", "bank-b");
        awaitRows(1);
        TransactionView view = shown(id);
        assertThat(view).isNotNull();
        assertThat(view)
                .usingRecursiveComparison()
                .ignoringFields("summary")
                .isEqualTo(new dev.concordat.coordinator.rest.ViewMapper(Instant::now).of(log.finished(id)));
        assertThat(shown(log.newId())).isNull();
    }

    @Test
    void originThatArrivesAfterTheRowIsAddedToIt() {
        log.raiseLevel(FeatureLevels.FLOOR);
        TransactionId id = log.abort(Vote.READ_ONLY, "bank-a");
        awaitRows(1);

        log.apply(new Command.DecideAbort(id, AbortReason.REQUESTED, "later", List.of())
                .withOrigin(new Origin("orders", "place '; --")));

        await().atMost(TIMEOUT)
                .until(() -> count("select count(*) from history_transaction where name = 'place ''; --'") == 1);
        assertThat(shown(id)).extracting(TransactionView::initiator).isEqualTo("orders");
        assertThat(shown(id)).extracting(TransactionView::cause).isEqualTo("by a test");
    }

    @Test
    void labelAndParticipantsThatArriveAfterAnOperatorsAbortAreFound() {
        log.raiseLevel(ClusterNodes.LABELS_LEVEL);
        TransactionId id = log.newId();
        Command.DecideAbort abort = new Command.DecideAbort(id, AbortReason.REQUESTED, "stuck", List.of())
                .withOrigin(new Origin("trips", "book"));
        log.apply(abort.by(new OperatorAbort("ann", List.of(new ParticipantName("flights")))));
        awaitRows(1);

        log.apply(abort.withOrigin(new Origin("trips", "book", "Trip-4711")));

        TransactionSearch search = new TransactionSearch(
                new TimeRange(null, null),
                null,
                new ParticipantName("flights"),
                null,
                null,
                null,
                10,
                null,
                Label.of("trip-4711"));
        await().atMost(TIMEOUT).until(() -> found(search).equals(List.of(id.value())));
        assertThat(shown(id))
                .extracting(TransactionView::label, TransactionView::abortedBy)
                .containsExactly("Trip-4711", "ann");
    }

    @Test
    void clientDoesNotFindTheLabelOfAnotherServicesAbortWithoutAnOwner() {
        log.raiseLevel(ClusterNodes.LABELS_LEVEL);
        TransactionId id = log.newId();
        log.apply(new Command.DecideAbort(id, AbortReason.REQUESTED, "stuck", List.of())
                .withOrigin(new Origin("trips", "book", "trip-4711")));
        awaitRows(1);

        assertThat(List.of("trips", "shop"))
                .map(reader -> found(
                        new TransactionSearch(new TimeRange(null, null), null, null, null, null, reader, 10, null)))
                .containsExactly(List.of(id.value()), List.of());
    }

    @Test
    void resultOfAnActionReplacesOnlyAnUnknownOne() {
        log.raiseLevel(ClusterNodes.LABELS_LEVEL);
        TransactionId id = log.newId();
        Command.RecordAction removal = new Command.RecordAction("ann", "remove-member", "n2", null);
        Command.RecordAction begun = removal.with(new ActionResult(id, ActionResult.Kind.UNKNOWN, null));
        log.apply(begun);
        await().atMost(TIMEOUT).until(() -> count("select count(*) from history_action") == 1);

        log.apply(removal.with(new ActionResult(id, ActionResult.Kind.REFUSED, "no majority")));
        log.apply(begun);
        log.advance(Duration.ofSeconds(1));
        log.apply(new Command.RecordAction("bob", "backup", null, null));

        await().atMost(TIMEOUT).until(() -> count("select count(*) from history_action") == 2);
        assertThat(actions(new ActionSearch(new TimeRange(null, null), null, null, null, 10, null)))
                .map(action -> action.result() + ": " + action.detail())
                .containsExactly("unknown: null", "refused: no majority");
    }

    @Test
    void yesterdaysTransactionLinksToItsTrace() {
        TransactionId id = log.commit("bank-a");
        log.advance(Duration.ofDays(1));
        awaitRows(1);
        assertThat(shown(id)).extracting(TransactionView::trace).isEqualTo(ManualClockLog.TRACE.traceId());
    }

    @Test
    void everyCriterionFindsItsMatchingTransactions() {
        TransactionId plain = log.commit("bank-a");
        TransactionId named = log.advance(Duration.ofDays(1)).commitNamed("order", "bank-a", "bank-b");
        TransactionId aborted = log.advance(Duration.ofDays(1)).abort(Vote.REFUSED, "bank-b");
        awaitRows(3);
        TimeRange always = new TimeRange(null, null);
        Instant second = named.createdAt();
        ParticipantName bankA = new ParticipantName("bank-a");
        assertThat(found(all(10, null))).containsExactly(aborted.value(), named.value(), plain.value());
        assertThat(found(new TransactionSearch(new TimeRange(second, null), null, null, null, null, null, 10, null)))
                .containsExactly(aborted.value(), named.value());
        assertThat(found(new TransactionSearch(new TimeRange(null, second), null, null, null, null, null, 10, null)))
                .containsExactly(plain.value());
        assertThat(found(new TransactionSearch(
                        new TimeRange(second, second.plusMillis(1)), null, null, null, null, null, 10, null)))
                .containsExactly(named.value());
        assertThat(found(new TransactionSearch(always, Status.ABORTED, null, null, null, null, 10, null)))
                .containsExactly(aborted.value());
        assertThat(found(new TransactionSearch(always, Status.COMMITTED, bankA, null, null, null, 10, null)))
                .containsExactly(named.value(), plain.value());
        assertThat(found(new TransactionSearch(always, null, null, "order", null, null, 10, null)))
                .containsExactly(named.value());
        assertThat(found(new TransactionSearch(always, null, null, null, AbortReason.REQUESTED, null, 10, null)))
                .containsExactly(aborted.value());
        assertThat(found(new TransactionSearch(always, null, null, null, AbortReason.VOTE_REFUSED, null, 10, null)))
                .isEmpty();
    }

    @Test
    void searchForAQuietParticipantDoesNotReadTheWholeTable() throws SQLException {
        TransactionId quiet = log.commit("quiet");
        TransactionId busy = log.advance(Duration.ofMillis(1)).commit("busy");
        awaitRows(2);
        run("insert into history_transaction (id, status, ended_at, participants, rank, view)"
                + " select id || number, status, ended_at, participants, rank, '{}' from history_transaction,"
                + " generate_series(1, 40000) number where id = '" + busy + "'; analyze history_transaction");
        WhereClause where = new WhereClause(new TransactionSearch(
                new TimeRange(null, null), null, new ParticipantName("quiet"), null, null, null, 1, null));

        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            JdbcClient client = JdbcClient.create(new SingleConnectionDataSource(connection, true));

            assertThat(new NewestMatches<>(client, where, (row, number) -> row.getString("view")).find(2))
                    .singleElement()
                    .asString()
                    .contains(quiet.value());
            assertThat(client.sql("select sum(seq_tup_read + idx_tup_fetch) from pg_stat_xact_user_tables")
                            .query(Long.class)
                            .single())
                    .isBetween(10_000L, 11_000L);
        }
    }

    @Test
    void pagingStaysConsistentWhileTransactionsAreAdded() {
        List<String> before = new ArrayList<>();
        for (int i = 0; i < 25; i++) {
            before.add(log.advance(Duration.ofHours(3)).commit("bank-a").value());
        }
        awaitRows(25);
        Collections.reverse(before);
        List<String> read = new ArrayList<>();
        int rows = 25;
        TransactionId after = null;
        do {
            HistoryPage page = site.reader().search(all(10, after));
            page.items().forEach(item -> read.add(item.view().transaction()));
            after = page.next() == null ? null : TransactionId.parse(page.next());
            log.advance(Duration.ofHours(3)).commit("bank-a");
            awaitRows(++rows);
        } while (after != null);
        assertThat(read).isEqualTo(before);
    }

    @Test
    void concurrentFeedersWriteOneRowPerTransaction() {
        try (HistoryFixture second = new HistoryFixture(database, LONG)) {
            log = new ManualClockLog(site.backlog(), second.backlog());
            log.lead();
            Set<String> ended = new HashSet<>();
            for (int i = 0; i < 3_000; i++) {
                ended.add(log.advance(Duration.ofMillis(1)).commit("bank-a").value());
            }
            awaitRows(3_000);
            assertThat(ended).containsAll(found(all(500, null)));
            await().atMost(TIMEOUT)
                    .until(() -> second.bean(HistoryWriter.class).lag().isZero()
                            && site.bean(HistoryWriter.class).lag().isZero());
            awaitRows(3_000);
            assertThat(second.condition().outage()).isNull();
            assertThat(site.condition().outage()).isNull();
        }
    }

    @Test
    void olderStateNeverOverwritesANewerOne() throws SQLException {
        awaitRows(0);
        HistoryStore store = site.anotherStore();
        TransactionId id = log.abort(Vote.PREPARED, "bank-a");
        var early = (dev.concordat.coordinator.transaction.Decided)
                log.state().table().find(id);
        log.acknowledge(id);
        awaitRows(1);
        store.write(List.of(early), new LogTime(7));
        assertThat(shown(id)).extracting(TransactionView::status).isEqualTo("aborted");
        assertThat(count("select written_until from history_feed")).isGreaterThan(7);
    }

    @Test
    void rowRejectedByTheDatabaseIsWrittenWithoutItsTexts() throws SQLException {
        awaitRows(0);
        run("alter table history_transaction add constraint picky check (name <> 'bad')");
        TransactionId good = log.commitNamed("good", "bank-a");
        TransactionId bad = log.commitNamed("bad", "bank-a");
        awaitRows(2);
        assertThat(shown(good)).extracting(TransactionView::name).isEqualTo("good");
        assertThat(shown(bad)).extracting(TransactionView::name).isNull();
        assertThat(shown(bad)).extracting(TransactionView::status).isEqualTo("committed");
    }

    @Test
    void showsAGapOnlyIfItOverlapsTheSearch() {
        site.close();
        site = new HistoryFixture(database, LONG);
        log = new ManualClockLog(site.backlog());
        log.commit("bank-a");
        log.advance(Duration.ofHours(5));
        log.lead();
        TransactionId young = log.commit("bank-a");
        awaitRows(1);
        assertThat(site.reader().search(all(10, null)).gaps())
                .containsExactly(new GapView(Instant.EPOCH, ManualClockLog.START.plus(Duration.ofHours(4))));
        TimeRange since = new TimeRange(young.createdAt(), null);
        assertThat(site.reader()
                        .search(new TransactionSearch(since, null, null, null, null, null, 10, null))
                        .gaps())
                .isNull();
    }

    @Test
    void purgeDropsWholeDaysButKeepsLateFinishingTransactions() throws SQLException {
        TransactionId old = log.commit("bank-a");
        TransactionId late = log.newId();
        log.apply(new Command.Begin(late, null, Duration.ofHours(1), null));
        log.advance(Duration.ofDays(3));
        TransactionId lost = log.commit("bank-a");
        // Begun three days ago, and aborted just now because its deadline has passed.
        log.apply(new Command.AbortIfExpired(late));
        awaitRows(3);
        purgeAt(ManualClockLog.START.plus(Duration.ofDays(4)));
        assertThat(found(all(10, null))).containsExactly(lost.value(), late.value());
        assertThat(shown(old)).isNull();
        purgeAt(ManualClockLog.START.plus(Duration.ofDays(7)));
        assertThat(found(all(10, null))).isEmpty();
        assertThat(
                        count(
                                "select count(*) from pg_partition_tree('history_transaction') where isleaf and relid::text < 'history_transaction_20260305'"))
                .isZero();
    }

    /** Runs a whole pass, and repeats it if autovacuum or the writer held a lock. */
    private void purgeAt(Instant now) {
        HistoryPurge purge = site.anotherPurge(() -> now);
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(DataAccessException.class)
                .until(() -> {
                    purge.reset();
                    while (purge.step()) {
                        // Until the pass is complete.
                    }
                    return true;
                });
    }

    @Test
    void purgeStepDeletesOneBatchAndReportsTheOldestRow() throws SQLException {
        log.commit("bank-a");
        awaitRows(1);
        int rows = 2 * HistoryPurge.BATCH_SIZE + 10;
        site.close();
        fillExpiredDay(rows, true);
        // This node does not lead, so only the test purges.
        site = new HistoryFixture(database, LONG);
        HistoryPurge purge = site.anotherPurge(() -> ManualClockLog.START);
        Set<Long> remaining = new HashSet<>();
        Set<Duration> ages = new HashSet<>();

        while (purge.step()) {
            remaining.add(count("select count(*) from history_transaction_20000101"));
            ages.add(purge.oldestAge());
        }

        assertThat(remaining).containsExactlyInAnyOrder(rows + 1L, rows + 1L - HistoryPurge.BATCH_SIZE, 11L, 1L);
        assertThat(ages).contains(Duration.between(Instant.parse("2000-01-01T12:00:00Z"), ManualClockLog.START));
        assertThat(purge.oldestAge()).isLessThan(Duration.ofDays(1));
    }

    @Test
    void purgeYieldsToALongReaderAndDropsTheDayLater() throws SQLException {
        log.commit("bank-a");
        awaitRows(1);
        site.close();
        fillExpiredDay(10, false);
        site = new HistoryFixture(database, LONG);
        HistoryPurge purge = site.anotherPurge(() -> ManualClockLog.START);
        try (Connection dump = database.connect();
                Statement statement = dump.createStatement()) {
            dump.setAutoCommit(false);
            statement.execute("lock table history_transaction_20000101 in access share mode");

            assertThatThrownBy(() -> {
                        while (purge.step()) {
                            // Until the drop.
                        }
                    })
                    .hasStackTraceContaining("lock timeout");
        }

        purgeAt(ManualClockLog.START);

        assertThat(count("select count(to_regclass('history_transaction_20000101'))"))
                .isZero();
    }

    @Test
    void retentionOfSecondsDeletesRowsIndividually() throws SQLException {
        site.close();
        site = new HistoryFixture(database, Duration.ofSeconds(1));
        log = new ManualClockLog(site.backlog());
        log.lead();
        // Long ago by this machine's clock.
        log.commit("bank-a");
        await().atMost(TIMEOUT).until(() -> count("select coalesce(max(written_until), 0) from history_feed") > 0);
        awaitRows(0);
    }

    @Test
    void writerContinuesWhileAnExpiredDayWithALateRowIsPurged() throws SQLException {
        log.commit("bank-a");
        awaitRows(1);
        site.close();
        fillExpiredDay(10, true);
        run("""
                create function stall() returns trigger language plpgsql as 'begin perform pg_sleep(600); end';
                create trigger stall before delete on history_transaction_20000101 execute function stall()
                """);
        String stalled = "from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep'";
        site = new HistoryFixture(database, Duration.ofDays(3_650));
        log = new ManualClockLog(site.backlog());
        log.lead();
        try {
            await().atMost(TIMEOUT).until(() -> count("select count(*) " + stalled) == 1);

            log.advance(Duration.ofSeconds(1)).commit("bank-a");

            await().atMost(TIMEOUT.dividedBy(2)).until(() -> count("select count(*) from history_transaction") == 13);
            assertThat(count("select count(*) " + stalled)).isOne();
        } finally {
            run("select pg_terminate_backend(pid) " + stalled);
        }
    }

    /** Fills the partition of 1 January 2000, optionally with one more transaction that has only just ended. */
    private void fillExpiredDay(int rows, boolean late) throws SQLException {
        String first =
                DailyPartitions.firstIdAt(Instant.parse("2000-01-01T00:00:00Z")).value();
        String next =
                DailyPartitions.firstIdAt(Instant.parse("2000-01-02T00:00:00Z")).value();
        run("""
                create table history_transaction_20000101 partition of history_transaction
                    for values from ('%1$s') to ('%2$s') with (autovacuum_enabled = false);
                insert into history_transaction (id, status, ended_at, participants, rank, view)
                select '%1$s' || lpad(n::text, 8, '0'), 'committed',
                    case when n > %3$d then now() else '2000-01-01 12:00Z' end, '{}', 1, '{}'
                from generate_series(1, %4$d) n
                """.formatted(first, next, rows, late ? rows + 1 : rows));
    }

    @Test
    void writesEachOfManyTransactionsOnce() {
        int many = Integer.getInteger("history.transactions", 1_000);
        Set<String> ended = new HashSet<>();
        long begun = System.nanoTime();
        for (int i = 0; i < many; i++) {
            ended.add(
                    log.advance(Duration.ofMillis(1)).commit("bank-a", "bank-b").value());
        }
        long fed = System.nanoTime();
        awaitRows(ended.size());
        System.out.printf(
                "history: %d transactions, applied in %d ms, written after another %d ms%n",
                many, (fed - begun) / 1_000_000, (System.nanoTime() - fed) / 1_000_000);
        Set<String> read = new HashSet<>();
        TransactionId after = null;
        do {
            HistoryPage page = site.reader().search(all(500, after));
            page.items()
                    .forEach(item ->
                            assertThat(read.add(item.view().transaction())).isTrue());
            after = page.next() == null ? null : TransactionId.parse(page.next());
        } while (after != null);
        assertThat(read).isEqualTo(ended);
    }

    @Test
    void findsOperatorActionsByOperatorActionAndTime() {
        TransactionId retried = hazard();
        log.apply(new Command.Retry(retried, "bob"));
        log.acknowledge(retried);
        log.advance(Duration.ofHours(1));
        TransactionId resolved = hazard();
        log.apply(new Command.Resolve(
                resolved,
                new BranchId("1"),
                new Resolution(Resolution.VerifiedOutcome.COMMITTED, "seen in its ledger", "ann")));
        awaitRows(2);
        ActionView resolve = new ActionView(
                "",
                resolved.createdAt(),
                "resolve",
                "ann",
                resolved.value(),
                "1",
                "committed",
                null,
                "seen in its ledger",
                "done",
                null);
        ActionView retry = new ActionView(
                "", retried.createdAt(), "retry", "bob", retried.value(), null, null, null, null, "done", null);
        TimeRange always = new TimeRange(null, null);
        assertThat(actions(new ActionSearch(always, null, null, null, 10, null)))
                .containsExactly(resolve, retry);
        assertThat(actions(new ActionSearch(always, "ann", null, null, 10, null)))
                .containsExactly(resolve);
        assertThat(actions(new ActionSearch(always, null, "retry", null, 10, null)))
                .containsExactly(retry);
        assertThat(actions(new ActionSearch(always, null, null, resolved, 10, null)))
                .containsExactly(resolve);
        assertThat(actions(new ActionSearch(new TimeRange(resolved.createdAt(), null), null, null, null, 10, null)))
                .containsExactly(resolve);
        assertThat(actions(new ActionSearch(new TimeRange(null, resolved.createdAt()), null, null, null, 10, null)))
                .containsExactly(retry);
        HistoryReader.ActionPage first = site.reader().search(new ActionSearch(always, null, null, null, 1, null));
        assertThat(first.next()).isNotNull();
        assertThat(actions(new ActionSearch(always, null, null, null, 1, TransactionId.parse("" + first.next()))))
                .containsExactly(retry);
    }

    private List<ActionView> actions(ActionSearch search) {
        return site.reader().search(search).items().stream()
                .map(item -> new ActionView(
                        "",
                        item.at(),
                        item.action(),
                        item.operator(),
                        item.transaction(),
                        item.branch(),
                        item.outcome(),
                        item.subject(),
                        item.reason(),
                        item.result(),
                        item.detail()))
                .toList();
    }

    private TransactionId hazard() {
        TransactionId id = log.newId();
        log.apply(new Command.DecideCommit(
                id, List.of(new BranchSpec(new BranchId("1"), new ParticipantName("bank-a"), null, Vote.PREPARED))));
        log.apply(new Command.ReportHazard(id, new BranchId("1"), "nul \u0000 and \\u0000"));
        return id;
    }

    @Test
    void nulCharacterInATextDoesNotStopTheFeeder() {
        TransactionId id = hazard();
        log.acknowledge(id);
        log.apply(new Command.Resolve(
                id, new BranchId("1"), new Resolution(Resolution.VerifiedOutcome.COMMITTED, "nul \u0000", "ann")));
        awaitRows(1);
        assertThat(shown(id)).extracting(TransactionView::status).isEqualTo("committed");
    }
}
