package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.internal.jdbc.dialect.TableSql;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.purge.PurgedTable;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.springframework.jdbc.core.JdbcTemplate;

/** The idempotency keys of one participant. Those of running or prepared transactions and of open sagas are kept. */
final class KeyPurge implements PurgedTable<String> {

    private static final String EARLIEST = "1000-01-01 00:00:00";

    private final KeyTransactions transactions;
    private final TableSql dialect;
    private final String table;
    private final ParticipantName participant;
    private final Duration retention;

    KeyPurge(
            KeyTransactions transactions,
            TableSql dialect,
            String table,
            ParticipantName participant,
            Duration retention) {
        this.transactions = transactions;
        this.dialect = dialect;
        this.table = table;
        this.participant = participant;
        this.retention = retention;
    }

    /** The pending result of a saga is not overdue, so it gets no age. */
    @Override
    public List<Row<String>> read(Cursor from, int limit) {
        String query =
                "select id, " + dialect.timeAsText("created_at") + " as created, " + dialect.ageMillis("created_at")
                        + " as age, (" + isOld() + " and " + PendingResults.IS_PENDING + ") as pending from " + table
                        + " where participant = ? and created_at" + from.operator() + dialect.timeParameter()
                        + " order by created_at limit " + limit;
        return inTransaction(jdbc -> jdbc.query(
                query,
                (row, number) -> {
                    Duration age = Duration.ofMillis(row.getLong("age"));
                    return new Row<String>(
                            row.getString("created"),
                            age,
                            row.getBoolean("pending") ? Duration.ZERO : age,
                            row.getString("id"));
                },
                participant.value(),
                from.value().isEmpty() ? EARLIEST : from.value()));
    }

    /** Locks by primary key only, as calls do, so that it cannot deadlock with them on the index. */
    @Override
    public Set<String> delete(List<String> expired) {
        String lock = "select id from " + table + hasId(expired) + " and " + isOld() + " and (not ("
                + PendingResults.IS_PENDING + ") or result is null and " + dialect.olderThan("timeout_ms")
                + ") for update skip locked";
        return inTransaction(jdbc -> {
            List<String> locked = jdbc.query(lock, (row, number) -> row.getString(1), expired.toArray());
            if (!locked.isEmpty()) {
                jdbc.update(dialect.deleteByKey(table) + hasId(locked), locked.toArray());
            }
            return Set.copyOf(locked);
        });
    }

    private <T> T inTransaction(Function<JdbcTemplate, T> work) {
        return transactions.independently(Wait.MAINTENANCE, jdbc -> {
            dialect.forceIndexScans(jdbc);
            return work.apply(jdbc);
        });
    }

    private String isOld() {
        return dialect.olderThan(Long.toString(retention.toMillis()));
    }

    private static String hasId(List<String> ids) {
        return " where id in (?" + ", ?".repeat(ids.size() - 1) + ")";
    }
}
