package dev.concordat.outbox.internal.store;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowMapperResultSetExtractor;

/**
 * The messages of one channel, for the relay that holds its lock. It keeps no cursor, because a row with a lower id can
 * commit later. The first message of a lane that has failed has a {@code retry_at}, which blocks the lane until that
 * message is gone. Not thread-safe.
 */
public final class RelayQueue {

    /** Larger messages are read one by one, which bounds the memory of a batch. */
    private static final int INLINE_BYTES = 8 * 1024;

    private static final int MAX_LARGE_BYTES = 8 * 1024 * 1024;
    private static final long FIRST_BACK_OFF_MILLIS = 250;
    private static final long MAX_BACK_OFF_MILLIS = 15_000;

    /** Without statistics, PostgreSQL expects "is not null" to match every row, and ignores the index. */
    private static final String FAILED = "retry_at between '2000-01-01' and '9999-01-01'";

    private final OutboxTable table;
    private final String channel;
    private final Connection connection;
    private final JdbcTemplate jdbc;

    /** A message with the id of its row and the number of its failed attempts. */
    public record Entry(long id, int attempts, Message message) {}

    /** The result of one read, in the order of the ids. If it is truncated, more messages may be waiting. */
    public record Page(List<Entry> entries, boolean truncated) {}

    /** The destinations and lanes that a read skips. */
    public record Exclusions(Set<String> destinations, Set<Long> lanes) {}

    private record Retry(String error, long backOffMillis) {}

    private record Row(
            long id, int attempts, int size, @Nullable Message message) {}

    RelayQueue(OutboxTable table, String channel, Connection connection) {
        this.table = table;
        this.channel = channel;
        this.connection = connection;
        this.jdbc = OutboxTable.jdbc(connection);
    }

    /** Returns the oldest messages of the lanes that have not failed. */
    public Page next(int limit, Exclusions exclusions) {
        return page(FAILED, "order by id", limit, exclusions);
    }

    /** Like {@link #next}, but only for the lanes of the newest messages. */
    public Page nextOfNewestLanes(int limit, Exclusions exclusions) {
        List<String> lanes = jdbc.query(
                "select lane from " + table.name()
                        + " where participant = ? and channel = ? and held_by is null and attempts = 0 order by id desc limit "
                        + (limit / 2 + 1),
                (result, number) -> result.getString(1),
                table.owner(),
                channel);
        return lanes.isEmpty()
                ? new Page(List.of(), false)
                : page(FAILED, "and lane in (" + String.join(", ", lanes) + ") order by id", limit, exclusions);
    }

    /** Returns the failed messages whose retries have been due the longest. */
    public Page retries(int limit, Exclusions exclusions) {
        String now = table.dialect().now();
        return page("retry_at > " + now, "and retry_at <= " + now + " order by retry_at, id", limit, exclusions);
    }

    private Page page(String blocksLane, String suffix, int limit, Exclusions exclusions) {
        List<Row> rows = select(blocksLane, suffix + " limit " + limit, exclusions);
        List<Entry> entries = new ArrayList<>();
        long largeBytes = 0;
        for (Row row : rows) {
            Message message = row.message();
            if (message == null) {
                if (largeBytes > MAX_LARGE_BYTES) {
                    break;
                }
                largeBytes += row.size();
                message = readLarge(row.id());
            }
            if (message != null) {
                entries.add(new Entry(row.id(), row.attempts(), message));
            }
        }
        entries.sort(Comparator.comparingLong(Entry::id));
        return new Page(entries, rows.size() == limit || largeBytes > MAX_LARGE_BYTES);
    }

    /** The subquery is not correlated, so that the database evaluates it once. */
    private List<Row> select(String blocksLane, String suffix, Exclusions exclusions) {
        String settings = table.dialect().queueSettings();
        String skipped = notIn(
                        "destination",
                        Collections.nCopies(exclusions.destinations().size(), "?"))
                + notIn("lane", exclusions.lanes());
        String sql = String.format(Locale.ROOT, """
                select message_id, destination, message_key, lane,
                       case when size <= %2$d then metadata end, case when size <= %2$d then payload end, id, attempts, size
                from %1$s
                where participant = ? and channel = ? and held_by is null
                  and lane not in (select lane from %1$s where %3$s and participant = ? and channel = ?) %4$s
                %5$s""", table.name(), INLINE_BYTES, blocksLane, skipped, suffix);
        List<String> arguments = new ArrayList<>(List.of(table.owner(), channel, table.owner(), channel));
        arguments.addAll(exclusions.destinations());
        try (PreparedStatement query = connection.prepareStatement(settings + sql)) {
            new ArgumentPreparedStatementSetter(arguments.toArray()).setValues(query);
            query.execute();
            if (!settings.isEmpty()) {
                query.getMoreResults();
            }
            return new RowMapperResultSetExtractor<Row>((result, number) -> row(result))
                    .extractData(query.getResultSet());
        } catch (SQLException e) {
            throw new UncategorizedSQLException("Reading the outbox", null, e);
        }
    }

    private static String notIn(String column, Collection<?> values) {
        return values.isEmpty()
                ? ""
                : values.stream()
                        .map(Object::toString)
                        .collect(Collectors.joining(", ", " and " + column + " not in (", ")"));
    }

    private Row row(ResultSet result) throws SQLException {
        int size = result.getInt(9);
        return new Row(result.getLong(7), result.getInt(8), size, size <= INLINE_BYTES ? message(result) : null);
    }

    private @Nullable Message readLarge(long id) {
        List<Message> found = jdbc.query(
                "select message_id, destination, message_key, lane, metadata, payload from " + table.name()
                        + " where id = ?",
                (result, number) -> message(result),
                id);
        return found.isEmpty() ? null : found.get(0);
    }

    private Message message(ResultSet result) throws SQLException {
        return new Message(
                result.getString(1),
                channel,
                result.getString(2),
                result.getString(3),
                result.getLong(4),
                result.getString(5),
                result.getBytes(6));
    }

    /** Deletes the published messages, and schedules a retry for the failed ones. */
    public void settle(List<Entry> published, Map<Entry, String> errors) {
        if (published.isEmpty() && errors.isEmpty()) {
            return;
        }
        List<Long> ids = published.stream().map(Entry::id).toList();
        try {
            if (errors.isEmpty() && connection.getAutoCommit()) {
                // One statement is atomic without the round trips of a transaction.
                table.delete(jdbc, ids);
                return;
            }
            BorrowedConnection.inTransaction(connection, () -> {
                table.delete(jdbc, ids);
                errors.keySet().stream()
                        .collect(Collectors.groupingBy(
                                entry -> new Retry(Objects.requireNonNull(errors.get(entry)), backOffMillis(entry))))
                        .forEach(this::schedule);
                return true;
            });
        } catch (SQLException e) {
            throw new DataAccessResourceFailureException("Could not record the published messages", e);
        }
    }

    private static long backOffMillis(Entry entry) {
        return Math.min(MAX_BACK_OFF_MILLIS, FIRST_BACK_OFF_MILLIS << Math.min(entry.attempts(), 10));
    }

    private void schedule(Retry retry, List<Entry> entries) {
        jdbc.update(
                table.dialect().updateByKey(table.name()) + " set attempts = attempts + 1, last_error = ?, retry_at = "
                        + table.dialect().nowPlusMillis("?")
                        + table.whereIdIn(entries.stream().map(Entry::id).toList()),
                OutboxTable.fit(retry.error(), 1_000),
                retry.backOffMillis());
    }

    /** Shows operators a problem of a message that is still in flight. */
    public void report(Entry entry, String problem) {
        jdbc.update("update " + table.name() + " set last_error = ? where id = ?", problem, entry.id());
    }
}
