package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.DatabaseEntry;
import dev.concordat.participant.internal.jdbc.datasource.PhaseTwoPool;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.DatabaseSnapshot;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.support.JdbcUtils;

/** Takes snapshots of the participating databases, with one connection per database and cut. Thread-safe. */
public final class JdbcSnapshotSource implements SnapshotSource {

    private static final Logger LOG = LoggerFactory.getLogger(JdbcSnapshotSource.class);
    private static final int IDLE_CONNECTIONS = 2;
    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(1);
    /** Orders run one at a time, so a server that has vanished must not block one for long. */
    private static final int NETWORK_TIMEOUT_MILLIS =
            Math.toIntExact(Wait.SNAPSHOT.networkTimeout().toMillis());

    private final CutRequest.Pin self;
    private final DataSourceRegistry registry;
    private final Map<String, SnapshotSession> sessions;
    private final Dialects dialects = new Dialects();
    private final Map<DatabaseEntry, PhaseTwoPool> pools = new HashMap<>();
    private final Map<DatabaseEntry, SnapshotSql> products = new ConcurrentHashMap<>();
    private boolean closed;

    public JdbcSnapshotSource(CutRequest.Pin self, DataSourceRegistry registry, SnapshotLookup lookup) {
        this.sessions = lookup.sessions();
        this.self = self;
        this.registry = registry;
    }

    /** Returns one entry per database, so that all DataSources of a database read the same snapshot. */
    private List<DatabaseEntry> entries() {
        Map<Object, DatabaseEntry> byDatabase = new LinkedHashMap<>();
        for (DatabaseEntry entry : registry.readableEntries()) {
            byDatabase.putIfAbsent(Databases.identityKey(entry.database()), entry);
        }
        return List.copyOf(byDatabase.values());
    }

    @Override
    public boolean isEmpty() {
        return registry.readableEntries().isEmpty();
    }

    @Override
    public boolean isInstanceBound() {
        return entries().stream().anyMatch(entry -> !(products.get(entry) instanceof SnapshotSql.Importable));
    }

    @Override
    public void warmUp() {
        closePoolsExcept(registry.readableEntries());
        for (DatabaseEntry entry : entries()) {
            if (!products.containsKey(entry)) {
                try {
                    release(open(entry, CONNECTION_TIMEOUT));
                } catch (SQLException e) {
                    LOG.debug("Could not open a connection for snapshots, dataSource={}", entry.source(), e);
                }
            }
        }
    }

    @Override
    public List<Gid> preparedBranches() {
        return entries().stream()
                .flatMap(entry -> entry.database().resource().branches().store().preparedByAnyParticipant().stream())
                .toList();
    }

    @Override
    public Export export(Duration timeout) {
        List<DatabaseSnapshot> snapshots = new ArrayList<>();
        for (DatabaseEntry entry : entries()) {
            try {
                DatabaseSnapshot snapshot = open(entry, timeout);
                snapshots.add(snapshot);
                if (isRedundantReplica(entry, snapshot)) {
                    snapshots.remove(snapshot);
                    release(snapshot);
                }
                Optional<String> copies = ServerCopies.findIn(snapshots);
                if (copies.isPresent()) {
                    throw new SQLException(copies.get());
                }
            } catch (SQLException | RuntimeException e) {
                snapshots.forEach(this::release);
                throw new IllegalStateException(
                        "could not take a snapshot of " + entry.database() + ": " + e.getMessage(), e);
            }
        }
        return new Export(snapshots, () -> snapshots.forEach(this::release));
    }

    /** A replica gets no snapshot, so that a query there fails. The cut fails if the service has no other copy of the database. */
    private boolean isRedundantReplica(DatabaseEntry entry, DatabaseSnapshot snapshot) throws SQLException {
        SnapshotSession session = Objects.requireNonNull(sessions.get(snapshot.handle()));
        Optional<String> replication =
                dialects.of(session.connection()).snapshots().findReplication(session.connection());
        if (replication.isPresent()
                && entries().stream()
                        .noneMatch(other -> !other.equals(entry)
                                && other.database()
                                        .sharesOriginWith(session.metadata().database()))) {
            throw new SQLException("the server may be a replica, because " + replication.get());
        }
        return replication.isPresent();
    }

    private DatabaseSnapshot open(DatabaseEntry entry, Duration timeout) throws SQLException {
        BorrowedConnection borrowed =
                new BorrowedConnection(pool(entry).dataSource().getConnection());
        Connection connection = borrowed.view();
        try {
            borrowed.setNetworkTimeout(NETWORK_TIMEOUT_MILLIS);
            // Ends a transaction that the pool's validation has left open.
            borrowed.setAutoCommit(true);
            ConnectionMetadata metadata = requirePrimary(entry, connection);
            SnapshotSql sql = dialects.of(connection).snapshots();
            borrowed.setAutoCommit(false);
            SnapshotSql.Snapshot snapshot = sql.open(connection, timeout);
            if (sql instanceof SnapshotSql.SessionBound) {
                borrowed.setNetworkTimeout(Math.toIntExact(timeout.toMillis() + NETWORK_TIMEOUT_MILLIS));
            }
            products.put(entry, sql);
            String handle = SnapshotSession.handlePrefix(metadata) + snapshot.handle();
            sessions.put(
                    handle,
                    new SnapshotSession(connection, metadata, new ReentrantLock(true), new AtomicReference<>()));
            return describe(
                    metadata,
                    handle,
                    snapshot.export(),
                    sql instanceof SnapshotSql.SessionBound ? self.channel() : null);
        } catch (SQLException | RuntimeException e) {
            borrowed.discardOnClose();
            JdbcUtils.closeConnection(connection);
            pool(entry).reconnect();
            throw e;
        }
    }

    private void release(DatabaseSnapshot snapshot) {
        SnapshotSession session = sessions.remove(snapshot.handle());
        if (session != null) {
            session.close();
        }
    }

    /** Only the server of phase two is known to show the commits for which the cut has waited. */
    private ConnectionMetadata requirePrimary(DatabaseEntry entry, Connection connection) throws SQLException {
        ConnectionMetadata metadata = registry.databases().dialects().metadata(connection);
        boolean known = entry.database().connectsTo(metadata.database());
        if (metadata.standby()
                || !(known || entry.database().fetchMetadata().database().equals(metadata.database()))) {
            throw new SQLException("the server is a replica, or a failover is in progress");
        }
        return metadata;
    }

    @Override
    public List<DatabaseSnapshot> createRestorePoint(String name) {
        List<DatabaseSnapshot> points = new ArrayList<>();
        for (DatabaseEntry entry : entries()) {
            try (BorrowedConnection borrowed =
                    new BorrowedConnection(pool(entry).dataSource().getConnection())) {
                Connection connection = borrowed.connection();
                borrowed.setNetworkTimeout(NETWORK_TIMEOUT_MILLIS);
                borrowed.setAutoCommit(true);
                ConnectionMetadata metadata = requirePrimary(entry, connection);
                points.add(describe(
                        metadata,
                        dialects.of(connection).snapshots().createRestorePoint(connection, name),
                        null,
                        null));
            } catch (SQLException e) {
                throw new IllegalStateException(
                        "could not create a restore point in " + entry.database() + ": " + e.getMessage(), e);
            }
        }
        return points;
    }

    private DatabaseSnapshot describe(
            ConnectionMetadata metadata, String handle, @Nullable String export, @Nullable String instance) {
        return new DatabaseSnapshot(
                self.participant(),
                metadata.database().tag(),
                handle,
                "database " + metadata.name() + " on server "
                        + metadata.database().server(),
                export,
                instance);
    }

    private synchronized PhaseTwoPool pool(DatabaseEntry entry) throws SQLException {
        if (closed) {
            throw new SQLException("the instance is shutting down");
        }
        return pools.computeIfAbsent(
                entry,
                added -> added.connections()
                        .separate(
                                "concordat-snapshots-" + added.source(),
                                SnapshotOrders.MAX_OPEN,
                                IDLE_CONNECTIONS,
                                CONNECTION_TIMEOUT));
    }

    private synchronized void closePoolsExcept(List<DatabaseEntry> retained) {
        pools.forEach((entry, pool) -> {
            if (!retained.contains(entry)) {
                pool.close();
            }
        });
        pools.keySet().retainAll(retained);
        products.keySet().retainAll(retained);
    }

    @Override
    public synchronized void close() {
        closed = true;
        closePoolsExcept(List.of());
    }
}
