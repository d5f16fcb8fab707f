package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.watch.SessionWatch;
import dev.concordat.participant.internal.jdbc.watch.WatchedConnection;
import dev.concordat.participant.spi.PreparedBranch;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * A participating database, accessed as one role, with its branch resource, fence table and own connections. Its
 * identity is read from the server as soon as the server is reachable. Thread-safe.
 */
public final class ParticipatingDatabase {

    private static final Logger LOG = LoggerFactory.getLogger(ParticipatingDatabase.class);

    /** The scan interval of an idle database, and so the delay in finding branches that another instance left there. */
    private static final Duration IDLE_SCAN_INTERVAL = Duration.ofSeconds(5);

    private final String source;
    private final DataSource phaseTwo;
    private final JdbcResource resource;
    private final AdmissionCheck admissionCheck;
    private final AtomicReference<@Nullable ConnectionMetadata> metadata = new AtomicReference<>();
    private final Runnable reconnect;
    private final AtomicBoolean unreachable = new AtomicBoolean();

    /** When the oldest scan began that no later success has followed. */
    private final AtomicReference<@Nullable Long> unansweredSince = new AtomicReference<>();

    private volatile boolean severalPools;
    private volatile ScanResult lastScan = new ScanResult(true, Set.of(), System.nanoTime(), false);
    private volatile boolean wasPrimary;
    private volatile boolean draining;
    private final Object fenceLock = new Object();
    private volatile @Nullable Runnable fenceCreation;

    /** The result of the last scan: whether this participant may have prepared branches, and all gids on the server. */
    private record ScanResult(boolean mayHaveBranches, Set<String> gids, long nanos, boolean failed) {}

    /**
     * Creates a database whose identity is not known yet.
     *
     * @param source name of the DataSource bean, for messages
     * @param connections connections for phase two: in auto-commit mode, and never bound to a branch
     * @param reconnect retires the pooled connections, so that new ones reach the server that the URL now resolves to
     * @param factory creates the resource for the given connections, without opening one
     */
    public ParticipatingDatabase(
            String source,
            DataSource connections,
            Runnable reconnect,
            Dialects dialects,
            Function<DataSource, JdbcResource> factory,
            AdmissionCheck admissionCheck) {
        this.source = source;
        this.reconnect = reconnect;
        this.admissionCheck = admissionCheck;
        this.phaseTwo = new DelegatingDataSource(connections) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                try {
                    Dialect dialect = dialects.of(connection);
                    ConnectionMetadata current = dialect.metadata(connection, true);
                    onConnection(current);
                    return WatchedConnection.of(connection, current, dialect.driver(connection), watch());
                } catch (SQLException | RuntimeException e) {
                    connection.close();
                    throw e;
                }
            }
        };
        this.resource = factory.apply(phaseTwo);
        resource.held().admission().setDatabaseProblem(this::problem);
    }

    /** Returns the watch of the starter's waits for this database. */
    public SessionWatch watch() {
        return resource.branches().watch();
    }

    private void onConnection(ConnectionMetadata current) {
        ConnectionMetadata previous = metadata.get();
        if (!current.standby()) {
            wasPrimary = true;
        }
        if (previous != null
                && !previous.standby()
                && (current.standby() || previous.database().isReplacedBy(current.database()))) {
            // The other pooled connections still lead to the former primary.
            reconnect.run();
        }
        boolean identityChanged = updateMetadata(current);
        resource.branches().primaryTracker().onConnection(current.database());
        if (current.standby()) {
            resource.branches().primaryTracker().onStandbyConnection();
        }
        if (identityChanged) {
            resource.branches().clearDialectCaches();
        }
    }

    /**
     * Stores the metadata and returns whether the database or role has changed, which invalidates cached memberships.
     */
    private boolean updateMetadata(ConnectionMetadata current) {
        ConnectionMetadata previous = metadata.getAndSet(current);
        if (previous != null
                && !previous.database().sharesOriginWith(current.database())
                && !previous.database().isProvisionalFor(current.database())) {
            LOG.warn(
                    "The DataSource now connects to a different database, so this instance cannot finish"
                            + " the branches prepared in the previous one, dataSource={}, before={}, now={}",
                    source,
                    previous.name() + " on server " + previous.database().server(),
                    current.name() + " on server " + current.database().server());
        }
        return previous != null && !previous.hasSameDatabaseAndRoles(current);
    }

    /** Leaves the creation of the fence table to the first {@link #ensureFence}. */
    public void postponeFence(Runnable creation) {
        fenceCreation = creation;
    }

    public boolean isFencePostponed() {
        return fenceCreation != null;
    }

    /** Creates the fence table if that was postponed. Must precede each use of the table. */
    public void ensureFence() {
        if (isFencePostponed()) {
            synchronized (fenceLock) {
                Runnable creation = fenceCreation;
                if (creation != null) {
                    creation.run();
                    fenceCreation = null;
                }
            }
        }
    }

    /** Returns the name of the DataSource bean. */
    public String source() {
        return source;
    }

    /** Records that the branches of a further pool are held and finished here. */
    public void markSeveralPools() {
        severalPools = true;
    }

    public boolean hasSeveralPools() {
        return severalPools;
    }

    /** Returns the metadata of the last phase-two connection; empty until one has succeeded. */
    public Optional<ConnectionMetadata> metadata() {
        return Optional.ofNullable(metadata.get());
    }

    /**
     * Opens a phase-two connection and returns its current metadata.
     *
     * @throws SQLException if the database is unreachable
     */
    public ConnectionMetadata fetchMetadata() throws SQLException {
        try (Connection connection = phaseTwo.getConnection()) {
            return metadata().orElseThrow(() -> new SQLException(connection + " did not identify its database"));
        }
    }

    /** Refreshes the metadata. If the database is unreachable, keeps the previous metadata and returns false. */
    public boolean refresh() {
        try {
            fetchMetadata();
            return true;
        } catch (SQLException e) {
            LOG.debug("A database is unreachable, dataSource={}", source, e);
            return false;
        }
    }

    /** Retires the pooled connections of phase two, which may lead to a server that is no longer the primary. */
    public void reconnect() {
        reconnect.run();
    }

    /** Whether the last connection of phase two reached a standby. */
    public boolean isStandby() {
        ConnectionMetadata cached = metadata.get();
        return cached != null && cached.standby();
    }

    /** Whether phase two has ever reached a primary here. */
    boolean wasPrimary() {
        return wasPrimary;
    }

    /** Whether phase two connects to that database or to a physical copy of it. */
    public boolean sharesOriginWith(DatabaseIdentity database) {
        ConnectionMetadata cached = metadata.get();
        return cached != null && cached.database().sharesOriginWith(database);
    }

    /** Whether phase two connects to the session's database or to a physical copy of it, with the session's role. */
    public boolean sharesOriginAndRoleWith(ConnectionMetadata session) {
        ConnectionMetadata cached = metadata.get();
        return cached != null
                && cached.database().sharesOriginWith(session.database())
                && cached.role().equals(session.role());
    }

    /** Marks the database unreachable, and logs a warning once per outage. */
    void markUnreachable(RuntimeException cause) {
        if (unreachable.compareAndSet(false, true)) {
            LOG.warn("A database is unreachable, dataSource={}, problem={}", source, cause.toString());
        }
        LOG.debug("A database is unreachable, dataSource={}", source, cause);
    }

    /** Marks the database reachable. */
    void markReachable() {
        if (unreachable.compareAndSet(true, false)) {
            LOG.info("A database is reachable again, dataSource={}", source);
        }
    }

    /** Returns the resource that finishes this database's branches. */
    public JdbcResource resource() {
        return resource;
    }

    /** Describes this participant's prepared branches that it is not allowed to finish, each with a remedy. */
    public List<String> unfinishable() {
        return resource.unfinishable();
    }

    public AdmissionCheck admission() {
        return admissionCheck;
    }

    /** Whether phase two connects to that database. */
    public boolean connectsTo(DatabaseIdentity database) {
        return metadata().filter(cached -> cached.database().equals(database)).isPresent();
    }

    /**
     * Whether phase two connects to a primary and may finish transactions that the role of {@code session} prepares.
     */
    boolean canFinishFor(ConnectionMetadata session) {
        return metadata()
                .filter(cached -> !cached.standby())
                .filter(cached -> cached.superuser() || cached.hasSamePrepareRole(session))
                .isPresent();
    }

    /** Records that a scan begins. */
    public void beforeScan() {
        unansweredSince.compareAndSet(null, System.nanoTime());
    }

    /** Describes why this instance cannot vote or finish branches here; empty if no such problem is known. Sends nothing. */
    public Optional<String> problem() {
        Long since = unansweredSince.get();
        if (hasFailedScan() || (since != null && System.nanoTime() - since > Wait.NOTABLE.toNanos())) {
            return Optional.of("the database is unreachable or does not respond");
        }
        return isStandby() ? Optional.of("the database is a standby") : watch().problem();
    }

    /** Ends the waits for sessions that are lost, and frees their places. Call it after a scan has succeeded. */
    public void releaseLostSessions() {
        metadata()
                .filter(current -> !current.standby())
                .map(ConnectionMetadata::database)
                .ifPresent(primary -> {
                    resource.held().abandonLostTo(primary);
                    watch().onPrimary(primary);
                });
    }

    /** Records the gids that a scan has just found on the server; null if the scan failed. */
    public void recordScan(@Nullable Collection<String> gids) {
        if (gids != null) {
            unansweredSince.set(null);
        }
        lastScan = new ScanResult(
                gids == null || resource.ownsAny(gids),
                gids == null ? Set.of() : Set.copyOf(gids),
                System.nanoTime(),
                gids == null);
    }

    /** Whether the last scan has failed, so that the database is probably unreachable. */
    public boolean hasFailedScan() {
        return lastScan.failed();
    }

    /** Runs the deferred callbacks of branches that, according to the last scan, other instances have finished. */
    public void fireCompletedCallbacks() {
        resource.fireCompletedCallbacks(lastScan.gids());
    }

    /**
     * Whether this participant may have prepared branches here: the last scan found some, or there is no scan result.
     */
    public boolean mayHavePreparedBranches() {
        return lastScan.mayHaveBranches();
    }

    /** Whether the next regular scan may find a change. An idle database needs only an occasional scan. */
    public boolean isScanDue() {
        ConnectionMetadata cached = metadata.get();
        return cached == null
                || mayHavePreparedBranches()
                || watch().hasLongWaits()
                || !resource.slots().isIdle(cached.database())
                || System.nanoTime() - lastScan.nanos() >= IDLE_SCAN_INTERVAL.toNanos();
    }

    /** While draining, each listing of branches in doubt queries the server: the last scan misses those prepared since. */
    public void setDraining(boolean draining) {
        this.draining = draining;
    }

    /** Lists the branches that wait for their decision. Their timeouts are shortened while slots are scarce. */
    List<PreparedBranch> inDoubt() {
        if (!draining && !mayHavePreparedBranches()) {
            return resource.held().awaitingVote();
        }
        ConnectionMetadata cached = metadata.get();
        return cached == null
                ? resource.inDoubt()
                : resource.inDoubt(normalTimeout -> resource.slots().timeout(cached.database(), normalTimeout));
    }

    /** Returns the DataSource of phase two. */
    public DataSource phaseTwo() {
        return phaseTwo;
    }

    @Override
    public String toString() {
        return source
                + metadata()
                        .map(cached -> " (database " + cached.name() + ", role " + cached.role() + ")")
                        .orElse(" (not reached yet)");
    }
}
