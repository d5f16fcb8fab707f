package dev.concordat.outbox.internal.store;

import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.RowMapper;

/** The committed messages whose last attempt failed, in all databases. Each holds up the later messages of its key. Thread-safe. */
public final class StuckMessages {

    private final OutboxStores stores;

    public StuckMessages(OutboxStores stores) {
        this.stores = stores;
    }

    /** A message without its headers and payload, which may be confidential. */
    public record StuckMessage(
            String id,
            String channel,
            String destination,
            @Nullable String key,
            int attempts,
            String lastError) {}

    /** Selects messages by their id and destination; null matches any. */
    public record Filter(@Nullable String id, @Nullable String destination) {}

    /** Returns up to {@code limit} messages, the oldest of each database first. */
    public List<StuckMessage> list(Filter filter, int limit) {
        RowMapper<StuckMessage> mapper = (row, number) -> new StuckMessage(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                row.getInt(5),
                row.getString(6));
        return stores.inUse().stream()
                .flatMap(store -> query(
                        store,
                        "message_id, channel, destination, message_key, attempts, last_error",
                        filter,
                        limit,
                        mapper)
                        .stream())
                .distinct()
                .limit(limit)
                .toList();
    }

    /** Ends the pause before the next attempt, and returns the number of messages. */
    public int retry(Filter filter) {
        return change(
                filter,
                (store, ids) -> store.jdbc()
                        .batchUpdate(
                                "update " + store.table().name() + " set retry_at = "
                                        + store.table().dialect().now() + " where id = ? and retry_at is not null",
                                ids.stream().map(id -> new Object[] {id}).toList()));
    }

    /** Deletes messages and returns their number. An attempt that is in flight may still succeed. */
    public int discard(Filter filter) {
        return change(filter, (store, ids) -> store.table().delete(store.jdbc(), ids));
    }

    /** Rows are changed by id, because a scan in InnoDB would wait for the rows of prepared branches. */
    private int change(Filter filter, BiConsumer<OutboxStore, List<Long>> action) {
        int changed = 0;
        for (OutboxStore store : stores.inUse()) {
            List<Long> ids = query(store, "id", filter, Integer.MAX_VALUE, (row, number) -> row.getLong(1));
            action.accept(store, ids);
            changed += ids.size();
        }
        return changed;
    }

    private static <T> List<T> query(OutboxStore store, String columns, Filter filter, int limit, RowMapper<T> mapper) {
        return store.jdbc()
                .query(
                        "select " + columns + " from " + store.table().name()
                                + " where participant = ? and held_by is null and last_error is not null"
                                + " and message_id = coalesce(?, message_id) and destination = coalesce(?, destination) order by id limit ?",
                        mapper,
                        store.table().owner(),
                        filter.id(),
                        filter.destination(),
                        limit);
    }
}
