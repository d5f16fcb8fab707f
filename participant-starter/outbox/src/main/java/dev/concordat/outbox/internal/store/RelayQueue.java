package dev.concordat.outbox.internal.store;

import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.StatementCallback;

/**
 * The messages of one channel, for the relay that holds its lock. It keeps no cursor, because a row with a lower id can
 * commit later. Not thread-safe.
 */
public final class RelayQueue {

    /** Larger messages are read one by one, which bounds the memory of a batch. */
    private static final int INLINE_BYTES = 8 * 1024;

    private static final int MAX_LARGE_BYTES = 8 * 1024 * 1024;
    private static final long FIRST_BACK_OFF_MILLIS = 250;
    private static final long LONGEST_BACK_OFF_MILLIS = 15_000;

    private final OutboxTable table;
    private final String channel;
    private final Connection connection;
    private final JdbcTemplate jdbc;
    private final IdentityHashMap<Message, Row> rows = new IdentityHashMap<>();

    private record Row(
            long id, int attempts, int size, @Nullable Message message) {}

    RelayQueue(OutboxTable table, String channel, Connection connection) {
        this.table = table;
        this.channel = channel;
        this.connection = connection;
        this.jdbc = OutboxTable.jdbc(connection);
    }

    /** Returns the oldest messages, except for the lanes that wait for a retry. */
    public List<Message> next(int limit) {
        List<Message> messages = new ArrayList<>();
        long largeBytes = 0;
        for (Row row : oldest(limit)) {
            Message message = row.message();
            if (message == null) {
                if (largeBytes > MAX_LARGE_BYTES) {
                    break;
                }
                largeBytes += row.size();
                message = large(row.id());
            }
            if (message != null) {
                rows.put(message, row);
                messages.add(message);
            }
        }
        return messages;
    }

    /**
     * The query has literals, because PostgreSQL would keep the plan of a prepared statement: a full scan, chosen while the
     * table was empty. For the same reason the subquery is not correlated.
     */
    private List<Row> oldest(int limit) {
        String own = jdbc.execute((StatementCallback<String>) statement -> "participant = "
                + statement.enquoteLiteral(table.owner()) + " and channel = " + statement.enquoteLiteral(channel));
        String sql = String.format(Locale.ROOT, """
                select message_id, destination, message_key, lane,
                       case when size <= %3$d then metadata end, case when size <= %3$d then payload end, id, attempts, size
                from %1$s
                where %4$s and held_by is null and lane not in (select lane from %1$s where retry_at > %2$s and %4$s)
                order by id limit %5$d""", table.name(), table.dialect().now, INLINE_BYTES, own, limit);
        return jdbc.query(sql, (result, number) -> row(result));
    }

    private Row row(ResultSet result) throws SQLException {
        int size = result.getInt(9);
        return new Row(result.getLong(7), result.getInt(8), size, size <= INLINE_BYTES ? message(result) : null);
    }

    private @Nullable Message large(long id) {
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
    public void settle(Receipts receipts) {
        try {
            connection.setAutoCommit(false);
            try {
                table.delete(
                        jdbc,
                        receipts.published().stream()
                                .map(message -> rowOf(message).id())
                                .toList());
                jdbc.batchUpdate(
                        "update " + table.name() + " set attempts = attempts + 1, last_error = ?, retry_at = "
                                + table.dialect().nowPlusMillis + " where id = ?",
                        receipts.failures().stream().map(this::retry).toList());
            } finally {
                // Commits. Whatever part of the work has succeeded is correct by itself.
                connection.setAutoCommit(true);
            }
        } catch (SQLException e) {
            throw new DataAccessResourceFailureException("Could not record the published messages", e);
        }
    }

    private Object[] retry(Receipts.Failure failure) {
        Row row = rowOf(failure.message());
        long backOff = Math.min(LONGEST_BACK_OFF_MILLIS, FIRST_BACK_OFF_MILLIS << Math.min(row.attempts(), 10));
        return new Object[] {OutboxTable.fit(failure.error(), 1_000), backOff, row.id()};
    }

    private Row rowOf(Message message) {
        return Objects.requireNonNull(rows.get(message));
    }
}
