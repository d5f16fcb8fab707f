package dev.concordat.coordinator.history;

import dev.concordat.coordinator.rest.ViewMapper;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.LogTime;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.simple.JdbcClient;
import tools.jackson.databind.json.JsonMapper;

/** Writes the history to PostgreSQL, with one statement per batch. Each node uses it from a single thread. */
final class PostgresHistoryStore implements HistoryStore {

    /** A single statement, so that the rows and the position are written atomically and in one round trip. */
    private static final String WRITE = """
            with given as (
                select * from json_to_recordset(:rows::json) as given(id text, name text, status text, reason text,
                    "endedAt" timestamptz, participants text[], owner text, rank smallint,
                    view json, label text, "labelDigest" bigint)
            ), written as (
                insert into history_transaction as known (id, name, status, reason, ended_at, participants, owner, rank,
                    view, label, label_digest)
                select id, name, status, reason, "endedAt", participants, owner, rank, view, label, "labelDigest"
                from given order by id
                on conflict (id) do update set name = excluded.name, status = excluded.status, reason = excluded.reason,
                    ended_at = excluded.ended_at, participants = excluded.participants, rank = excluded.rank,
                    view = excluded.view, label = excluded.label, label_digest = excluded.label_digest, recorded_at = now()
                where excluded.rank > known.rank
            )
            insert into history_feed as feed (cluster, written_until) values (:cluster, :until)
            on conflict (cluster) do update set written_until = greatest(feed.written_until, excluded.written_until)
            """;

    private static final String WRITE_ACTIONS = """
            insert into history_action as known
                (id, done_at, action, operator, transaction_id, branch, outcome, subject, reason, result, detail)
            select id, "doneAt", action, operator, transaction, branch, outcome, subject, reason, result, detail
            from json_to_recordset(:actions::json) as given(id text, "doneAt" timestamptz, action text, operator text,
                transaction text, branch text, outcome text, subject text, reason text, result text, detail text)
            on conflict (id) do update set result = excluded.result, detail = excluded.detail
            where known.result = 'unknown'
            """;

    /** If two writers find the same gap, only one records it. A gap that begins inside another extends that one. */
    private static final String RECORD_GAP = """
            with moved as (
                insert into history_feed as feed (cluster, written_until) values (:cluster, :until)
                on conflict (cluster) do update set written_until = excluded.written_until
                where feed.written_until = :written
                returning 1
            ), extended as (
                update history_gap set created_to = :to where created_to >= :from and exists (select from moved)
                returning 1
            )
            insert into history_gap (created_from, created_to)
            select :from, :to from moved where not exists (select from extended)
            """;

    private final DataSource source;
    private final JdbcClient database;
    private final DailyPartitions dailyPartitions;
    private final HistorySettings settings;
    private final InstantSource clock;
    private final JsonMapper mapper;
    private final ViewMapper viewMapper;

    PostgresHistoryStore(DataSource source, HistorySettings settings, InstantSource clock, JsonMapper mapper) {
        this.source = source;
        this.database = JdbcClient.create(source);
        this.dailyPartitions = new DailyPartitions(database);
        this.settings = settings;
        this.clock = clock;
        this.mapper = mapper;
        this.viewMapper = new ViewMapper(clock);
    }

    /** Flyway takes a database lock, so nodes that start concurrently migrate one at a time. */
    @Override
    public void migrate() {
        Flyway.configure()
                .dataSource(source)
                .locations("classpath:db/history")
                .table("history_schema")
                .baselineOnMigrate(true)
                .baselineVersion("0")
                .load()
                .migrate();
        dailyPartitions.createAhead(clock.instant());
    }

    @Override
    public @Nullable LogTime writtenUntil() {
        return database.sql("select written_until from history_feed where cluster = :cluster")
                .param("cluster", settings.cluster())
                .query(Long.class)
                .optional()
                .map(LogTime::new)
                .orElse(null);
    }

    @Override
    public void resetPosition(LogTime written, LogTime until) {
        database.sql("update history_feed set written_until = ? where cluster = ? and written_until = ?")
                .params(until.millis(), settings.cluster(), written.millis())
                .update();
    }

    @Override
    public void write(List<? extends Decided> transactions, LogTime until) {
        // The statement rejects duplicate ids, so keep the later state of each transaction.
        TreeMap<String, HistoryRow> rows = new TreeMap<>();
        transactions.stream()
                .map(transaction -> HistoryRow.of(transaction, viewMapper))
                .forEach(historyRow -> rows.put(historyRow.id(), historyRow));
        // Record the actions first, because written transactions are never revisited.
        record(transactions.stream()
                .flatMap(transaction -> OperatorActions.of(transaction).stream())
                .map(OperatorAction::of)
                .toList());
        try {
            dailyPartitions.createFor(rows.values());
            upsert(rows.values(), until);
        } catch (DataIntegrityViolationException refused) {
            dailyPartitions.clearCache();
            dailyPartitions.createFor(rows.values());
            rows.values().forEach(this::writeSingle);
            upsert(List.of(), until);
        }
    }

    @Override
    public void record(List<OperatorAction> actions) {
        if (!actions.isEmpty()) {
            // The statement rejects duplicate ids.
            Map<String, OperatorAction> byId = new TreeMap<>();
            actions.forEach(action -> byId.merge(action.id(), action, OperatorAction::mergedWith));
            database.sql(WRITE_ACTIONS)
                    .param("actions", mapper.writeValueAsString(byId.values()))
                    .update();
        }
    }

    /** Writes one row, so that one transaction's content cannot keep the others from being written. */
    private void writeSingle(HistoryRow historyRow) {
        try {
            upsert(List.of(historyRow), LogTime.ZERO);
        } catch (DataIntegrityViolationException refused) {
            upsert(List.of(historyRow.minimal()), LogTime.ZERO);
        }
    }

    private void upsert(Collection<HistoryRow> rows, LogTime until) {
        database.sql(WRITE)
                .param("rows", mapper.writeValueAsString(rows))
                .param("cluster", settings.cluster())
                .param("until", until.millis())
                .update();
    }

    @Override
    public void recordGap(@Nullable LogTime written, GapView gap, LogTime until) {
        database.sql(RECORD_GAP)
                .param("cluster", settings.cluster())
                .param("until", until.millis())
                .param("written", written == null ? -1 : written.millis())
                .param("from", gap.from().atOffset(ZoneOffset.UTC))
                .param("to", gap.to().atOffset(ZoneOffset.UTC))
                .update();
    }
}
