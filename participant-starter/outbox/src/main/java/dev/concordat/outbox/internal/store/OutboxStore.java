package dev.concordat.outbox.internal.store;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.jdbc.dialect.LockWaits;
import dev.concordat.participant.internal.jdbc.pool.DedicatedPool;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.transaction.branch.Gid;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.util.function.SingletonSupplier;

/** Reaches the outbox of one database through the connections of phase two, which never join a transaction. Thread-safe. */
public final class OutboxStore {

    private static final Logger LOG = LoggerFactory.getLogger(OutboxStore.class);
    private static final Duration MISSING_TABLE_INTERVAL = Duration.ofMinutes(1);

    private final DataSource dataSource;

    private final String owner;
    private final boolean create;
    private final SingletonSupplier<FenceTable> fence = SingletonSupplier.of(this::locateFence);
    private final Set<String> relayedChannels = new HashSet<>();
    private volatile @Nullable OutboxTable table;

    /** When the table was last found missing, by {@link System#nanoTime()}. */
    private volatile @Nullable Long missingAt;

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
        OutboxTable cached = table;
        if (cached == null) {
            try (Connection connection = dataSource.getConnection()) {
                cached = OutboxTable.locate(connection, owner, create);
            } catch (SQLException e) {
                throw new DataAccessResourceFailureException("Could not look up the table " + OutboxTable.NAME, e);
            } catch (InvalidSettingException e) {
                missingAt = System.nanoTime();
                throw e;
            }
            table = cached;
        }
        return cached;
    }

    /** Whether the table is known to be missing. It is looked up once a minute, because a migration may add it. */
    boolean lacksTable() {
        Long checked = missingAt;
        if (checked != null && table == null && System.nanoTime() - checked > MISSING_TABLE_INTERVAL.toNanos()) {
            missingAt = System.nanoTime();
            try {
                findMissingTable();
            } catch (InvalidSettingException | DataAccessResourceFailureException e) {
                LOG.debug("The table of the outbox is still missing", e);
            }
        }
        return checked != null && table == null;
    }

    /** Looks for a table that is known to be missing, and throws {@link InvalidSettingException} if it still is. */
    void findMissingTable() {
        if (missingAt != null) {
            OutboxTable unused = table();
        }
    }

    /** The name is qualified, because a connection that is shared with the application may have switched its schema. */
    private FenceTable locateFence() {
        return IndependentJdbc.of(dataSource)
                .query(
                        table().dialect().findTable(),
                        (row, number) -> new FenceTable(row.getString(1)),
                        FenceTable.NAME)
                .stream()
                .findFirst()
                .orElseThrow(() ->
                        new DataAccessResourceFailureException("The table " + FenceTable.NAME + " does not exist"));
    }

    JdbcTemplate jdbc() {
        return new JdbcTemplate(dataSource);
    }

    /** Runs the work and returns its result; empty if another instance is publishing this channel's messages. */
    public <T> Optional<T> withChannelLock(String channel, Function<RelayQueue, T> work) throws SQLException {
        addConnectionFor(channel);
        OutboxTable outboxTable = table();
        long lock = Message.lane(outboxTable.name(), (owner + "/" + channel).getBytes(StandardCharsets.UTF_8));
        try (Connection connection = dataSource.getConnection()) {
            JdbcTemplate jdbc = OutboxTable.jdbc(connection);
            // A session lock ends with a process that is killed, and keeps no transaction open while a broker is slow.
            if (!Boolean.TRUE.equals(jdbc.queryForObject(outboxTable.dialect().tryLock(), Boolean.class, lock))) {
                return Optional.empty();
            }
            return BorrowedConnection.thenCleanUp(
                    connection,
                    () -> Optional.of(work.apply(new RelayQueue(outboxTable, channel, connection))),
                    () -> jdbc.queryForObject(outboxTable.dialect().unlock(), Boolean.class, lock));
        }
    }

    /** A relay keeps its connection while a broker is slow, so it must not use up those that finish branches. */
    private synchronized void addConnectionFor(String channel) throws SQLException {
        if (relayedChannels.add(channel) && dataSource.isWrapperFor(DedicatedPool.class)) {
            dataSource.unwrap(DedicatedPool.class).grow();
        }
    }

    /** Returns the rows that branches of this participant hold. */
    HeldStore held(Gid.Owner participant) {
        return new HeldStore(dataSource, table(), fence.obtain(), participant);
    }

    /** Stores messages that wait for no outcome. */
    public void insert(List<Message> messages) {
        OutboxTable outboxTable = table();
        var unused = LockWaits.repeat(() -> {
            try (Connection connection = dataSource.getConnection()) {
                return BorrowedConnection.inTransaction(connection, () -> {
                    OutboxTable.insert(connection, outboxTable.name(), owner, messages, null, Duration.ZERO);
                    return true;
                });
            } catch (SQLException e) {
                throw new DataAccessResourceFailureException("Could not store a message in the outbox", e);
            }
        });
    }

    /** Measures the messages that wait for the outcome of their branch. */
    public Backlog heldBacklog() {
        return measure("held_by is not null");
    }

    /** Measures the backlog of all channels, including those that no bean serves any more. */
    public Backlog backlog() {
        return measure("held_by is null");
    }

    private Backlog measure(String condition) {
        OutboxTable outboxTable = table();
        return jdbc().query(
                        "select count(*), count(last_error), " + outboxTable.oldestSeconds() + " from "
                                + outboxTable.name() + " where participant = ? and " + condition,
                        (row, number) -> new Backlog(row.getLong(1), row.getLong(2), Math.max(0, row.getDouble(3))),
                        owner)
                .get(0);
    }

    /** Deletes the backlog and describes its messages, for the clean-up after a test. */
    public List<String> discard() {
        OutboxTable outboxTable = table();
        JdbcTemplate jdbc = jdbc();
        Map<Long, String> unpublished = new LinkedHashMap<>();
        jdbc.query(
                "select id, destination, last_error from " + outboxTable.name()
                        + " where participant = ? and held_by is null order by id",
                (RowCallbackHandler) row -> unpublished.put(
                        row.getLong(1),
                        row.getString(2) + (row.getString(3) == null ? "" : " (" + row.getString(3) + ")")),
                owner);
        // One row per transaction, because a relay locks several in any order.
        unpublished.keySet().forEach(id -> outboxTable.delete(jdbc, List.of(id)));
        return List.copyOf(unpublished.values());
    }
}
