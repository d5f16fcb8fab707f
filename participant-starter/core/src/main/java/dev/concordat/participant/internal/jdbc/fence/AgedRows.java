package dev.concordat.participant.internal.jdbc.fence;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.FenceKind;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.branch.PurgeRule;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;

/** Reads and deletes one participant's fence rows that are older than the retention. Thread-safe. */
final class AgedRows {

    private static final Logger LOG = LoggerFactory.getLogger(AgedRows.class);
    private static final int TIMEOUT_SECONDS = 10;

    private static final String AGED =
            "participant = ? and coordinator = ? and created_at <= now() - ? * interval '1 millisecond'";

    private final JdbcTemplate jdbc;
    private final FenceLocation fence;
    private final Gid.Owner owner;
    private final Duration retention;

    /** A cursor position in the order in which rows are read. */
    record Position(String created, String transaction, String branch) {

        static final Position START = new Position("-infinity", "", "");
    }

    /**
     * A row with its position.
     *
     * @param row null if no coordinator would accept an inquiry about it
     */
    record Entry(Position position, PurgeRule.@Nullable Row row) {}

    AgedRows(DataSource phaseTwo, Gid.Owner owner, Duration retention) {
        this.jdbc = new JdbcTemplate(phaseTwo);
        this.fence = new FenceLocation(phaseTwo);
        this.owner = owner;
        this.retention = retention;
        jdbc.setQueryTimeout(TIMEOUT_SECONDS);
    }

    /** Returns the statement that lets this role delete rows; empty if it already may. */
    Optional<String> missingGrant() {
        String table = fence.get().name();
        return jdbc
                .query(
                        "select pg_catalog.quote_ident(current_user) where not pg_catalog.has_table_privilege(?, 'delete')",
                        (row, number) -> "GRANT DELETE ON " + table + " TO " + row.getString(1),
                        table)
                .stream()
                .findFirst();
    }

    /** Returns the next rows, oldest first. */
    List<Entry> after(Position position, int limit) {
        String sql = """
                select transaction_id, branch, kind, created_at::text as created, now() as now,
                       extract(epoch from now() - created_at) * 1000 as age
                  from %s where %s
                   and created_at >= ?::timestamptz
                   and (created_at, transaction_id, branch) > (?::timestamptz, ?::bpchar, ?::varchar)
                 order by created_at, transaction_id, branch limit ?""".formatted(fence.get().name(), AGED);
        return jdbc.query(
                sql,
                (row, number) -> entry(row),
                owner.participant().value(),
                owner.cluster(),
                retention.toMillis(),
                position.created(),
                position.created(),
                position.transaction(),
                position.branch(),
                limit);
    }

    /** One malformed or future id would make the coordinator reject the inquiries of the whole batch. */
    private static Entry entry(ResultSet row) throws SQLException {
        Position position =
                new Position(row.getString("created"), row.getString("transaction_id"), row.getString("branch"));
        Instant now = row.getTimestamp("now").toInstant();
        FenceKind kind = row.getString("kind").equals("work") ? FenceKind.WORK : FenceKind.TOMBSTONE;
        try {
            BranchKey key = new BranchKey(TransactionId.parse(position.transaction()), new BranchId(position.branch()));
            PurgeRule.Row aged = new PurgeRule.Row(key, kind, Duration.ofMillis(row.getLong("age")));
            return new Entry(position, key.transaction().createdAt().isAfter(now) ? null : aged);
        } catch (IllegalArgumentException malformed) {
            LOG.debug("A malformed fence row is not purged, position={}", position, malformed);
            return new Entry(position, null);
        }
    }

    /** Checks the age again: another instance may have purged a row, and a new tombstone may have taken its key. */
    int delete(List<BranchKey> keys) {
        String sql = """
                delete from %s using unnest(?::bpchar[], ?::varchar[]) as purged (id, name)
                 where transaction_id = purged.id and branch = purged.name and %s""".formatted(fence.get().name(), AGED);
        return jdbc.update(
                sql,
                keys.stream().map(key -> key.transaction().value()).toArray(String[]::new),
                keys.stream().map(key -> key.branch().value()).toArray(String[]::new),
                owner.participant().value(),
                owner.cluster(),
                retention.toMillis());
    }
}
