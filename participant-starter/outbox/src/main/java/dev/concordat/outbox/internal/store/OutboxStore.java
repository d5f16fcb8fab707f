package dev.concordat.outbox.internal.store;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.spi.PreparedBranch;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;

/** Reaches the outbox of one database through the connections of phase two, which never join a transaction. Thread-safe. */
public final class OutboxStore {

    private final DataSource dataSource;
    private final String owner;
    private final boolean create;
    private volatile @Nullable OutboxTable table;

    /**
     * The committed messages that have not been published.
     *
     * @param failing the messages whose last attempt failed, each of which blocks its key
     */
    public record Backlog(long messages, long failing, double oldestSeconds) {}

    OutboxStore(DataSource dataSource, String owner, boolean create) {
        this.dataSource = dataSource;
        this.owner = owner;
        this.create = create;
    }

    OutboxTable table() {
        OutboxTable known = table;
        if (known == null) {
            try (Connection connection = dataSource.getConnection()) {
                known = OutboxTable.locate(connection, owner, create);
            } catch (SQLException e) {
                throw new DataAccessResourceFailureException("Could not look up the table " + OutboxTable.NAME, e);
            }
            table = known;
        }
        return known;
    }

    /** Runs the work and returns its result; empty if another instance is publishing this channel's messages. */
    public <T> Optional<T> exclusively(String channel, Function<RelayQueue, T> work) throws SQLException {
        OutboxTable found = table();
        long lock = Message.lane(found.name(), (owner + "/" + channel).getBytes(StandardCharsets.UTF_8));
        try (Connection connection = dataSource.getConnection()) {
            JdbcTemplate jdbc = OutboxTable.jdbc(connection);
            // A session lock ends with a process that is killed, and keeps no transaction open while a broker is slow.
            if (!Boolean.TRUE.equals(jdbc.queryForObject(found.dialect().tryLock, Boolean.class, lock))) {
                return Optional.empty();
            }
            try {
                return Optional.of(work.apply(new RelayQueue(found, channel, connection)));
            } finally {
                jdbc.queryForObject(found.dialect().unlock, Boolean.class, lock);
            }
        }
    }

    /** Stores a message durably, to be published if the branch commits. */
    public void insertHeld(Message message, BranchKey branch, Duration timeout) {
        OutboxTable found = table();
        try (Connection connection = dataSource.getConnection()) {
            OutboxTable.insert(connection, found.name(), owner, List.of(message), branch, timeout);
        } catch (SQLException e) {
            throw new DataAccessResourceFailureException("Could not store a message in the outbox", e);
        }
    }

    /** Releases or deletes the messages of a branch in their order, and returns whether there were any. */
    boolean finishHeld(BranchKey branch, boolean committed) {
        OutboxTable found = table();
        JdbcTemplate jdbc = new JdbcTemplate(dataSource);
        List<Long> ids = jdbc.query(
                "select id from " + found.name() + " where held_by = ? and participant = ? order by id",
                (row, number) -> row.getLong(1),
                branch.toString(),
                owner);
        if (committed) {
            jdbc.batchUpdate(
                    "update " + found.name() + " set held_by = null where id = ?",
                    ids.stream().map(id -> new Object[] {id}).toList());
        } else {
            found.delete(jdbc, ids);
        }
        return !ids.isEmpty();
    }

    List<PreparedBranch> held() {
        OutboxTable found = table();
        return new JdbcTemplate(dataSource)
                .query(
                        "select held_by, " + found.dialect().oldestSeconds + ", max(held_millis) from " + found.name()
                                + " where held_by is not null and participant = ? group by held_by",
                        (row, number) -> new PreparedBranch(
                                BranchKey.parse(row.getString(1)),
                                Duration.ofMillis((long) Math.max(0, row.getDouble(2) * 1_000)),
                                Duration.ofMillis(row.getLong(3))),
                        owner);
    }

    /** Measures the backlog of all channels, including those that no bean serves any more. */
    public Backlog backlog() {
        OutboxTable found = table();
        return new JdbcTemplate(dataSource)
                .query(
                        "select count(*), count(last_error), " + found.dialect().oldestSeconds + " from " + found.name()
                                + " where participant = ? and held_by is null",
                        (row, number) -> new Backlog(row.getLong(1), row.getLong(2), Math.max(0, row.getDouble(3))),
                        owner)
                .get(0);
    }

    /** Deletes the backlog and describes its messages, for the clean-up after a test. */
    public List<String> discard() {
        OutboxTable found = table();
        JdbcTemplate jdbc = new JdbcTemplate(dataSource);
        Map<Long, String> left = new LinkedHashMap<>();
        jdbc.query(
                "select id, destination, last_error from " + found.name()
                        + " where participant = ? and held_by is null order by id",
                (RowCallbackHandler) row -> left.put(
                        row.getLong(1),
                        row.getString(2) + (row.getString(3) == null ? "" : " (" + row.getString(3) + ")")),
                owner);
        found.delete(jdbc, List.copyOf(left.keySet()));
        return List.copyOf(left.values());
    }
}
