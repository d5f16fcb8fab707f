package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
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
    private static final Duration QUIET = Duration.ofSeconds(5);

    private final String source;
    private final DataSource phaseTwo;
    private final JdbcResource resource;
    private final Admission admission;
    private final AtomicReference<@Nullable ConnectionMetadata> introduction;
    private final AtomicBoolean wasPrimary;
    private final Runnable reconnect;
    private final AtomicBoolean lost = new AtomicBoolean();
    private volatile Seen seen = new Seen(true, Set.of(), System.nanoTime());
    private volatile boolean draining;

    /** The result of the last scan: whether this participant may have prepared branches, and all gids on the server. */
    private record Seen(boolean any, Set<String> gids, long nanos) {}

    private ParticipatingDatabase(
            String source,
            DataSource phaseTwo,
            AtomicReference<@Nullable ConnectionMetadata> introduction,
            AtomicBoolean wasPrimary,
            Runnable reconnect,
            JdbcResource resource,
            Admission admission) {
        this.wasPrimary = wasPrimary;
        this.reconnect = reconnect;
        this.source = source;
        this.phaseTwo = phaseTwo;
        this.introduction = introduction;
        this.resource = resource;
        this.admission = admission;
    }

    /** Creates the components that use the connections of phase two. */
    @FunctionalInterface
    public interface Parts {

        /** Creates the resource that finishes this database's branches. */
        JdbcResource resource(DataSource phaseTwo);
    }

    /** Creates a database whose phase-two connections are not pooled. */
    public static ParticipatingDatabase behind(
            String source,
            DataSource connections,
            ConnectionMetadataCache introductions,
            Parts parts,
            Admission admission) {
        return behind(source, connections, () -> {}, introductions, parts, admission);
    }

    /**
     * Creates a database whose identity is not known yet.
     *
     * @param source name of the DataSource bean, for messages
     * @param connections connections for phase two: in auto-commit mode, and never bound to a branch
     * @param reconnect retires the pooled connections, so that new ones reach the server that the URL now resolves to
     */
    public static ParticipatingDatabase behind(
            String source,
            DataSource connections,
            Runnable reconnect,
            ConnectionMetadataCache introductions,
            Parts parts,
            Admission admission) {
        AtomicBoolean wasPrimary = new AtomicBoolean();
        AtomicReference<@Nullable ConnectionMetadata> introduction = new AtomicReference<>();
        AtomicReference<@Nullable JdbcResource> resource = new AtomicReference<>();
        DataSource phaseTwo = new DelegatingDataSource(connections) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                try {
                    JdbcResource made = resource.get();
                    ConnectionMetadata now = introductions.current(connection);
                    if (!now.standby()) {
                        wasPrimary.set(true);
                    } else if (isPrimary(introduction.get())) {
                        reconnect.run();
                    }
                    boolean isSomebodyElse = learn(source, introduction, now);
                    if (made != null) {
                        made.branches().server().reached(now.database());
                        if (now.standby()) {
                            made.branches().server().reachedStandby();
                        }
                        if (isSomebodyElse) {
                            made.branches().forgetDatabase();
                        }
                    }
                    return connection;
                } catch (SQLException | RuntimeException e) {
                    connection.close();
                    throw e;
                }
            }
        };
        JdbcResource made = parts.resource(phaseTwo);
        resource.set(made);
        return new ParticipatingDatabase(source, phaseTwo, introduction, wasPrimary, reconnect, made, admission);
    }

    private static boolean isPrimary(@Nullable ConnectionMetadata known) {
        return known != null && !known.standby();
    }

    /**
     * Stores the metadata and returns whether the database or role has changed, which invalidates cached memberships.
     */
    private static boolean learn(
            String source, AtomicReference<@Nullable ConnectionMetadata> known, ConnectionMetadata now) {
        ConnectionMetadata before = known.getAndSet(now);
        if (before != null
                && !before.database().sharesOriginWith(now.database())
                && !before.database().isProvisionalFor(now.database())) {
            LOG.warn(
                    "The DataSource now connects to a different database, so this instance cannot finish"
                            + " the branches prepared in the previous one, dataSource={}, before={}, now={}",
                    source,
                    before.name() + " on server " + before.database().server(),
                    now.name() + " on server " + now.database().server());
        }
        return before != null && !before.worksAs(now);
    }

    /** Returns the name of the DataSource bean. */
    public String source() {
        return source;
    }

    /** Returns the metadata of the last phase-two connection; empty until one has succeeded. */
    public Optional<ConnectionMetadata> introduction() {
        return Optional.ofNullable(introduction.get());
    }

    /**
     * Opens a phase-two connection and returns its current metadata.
     *
     * @throws SQLException if the database is unreachable
     */
    public ConnectionMetadata introduce() throws SQLException {
        try (Connection connection = phaseTwo.getConnection()) {
            return introduction().orElseThrow(() -> new SQLException(connection + " did not identify its database"));
        }
    }

    /** Refreshes the metadata. If the database is unreachable, keeps the previous metadata and returns false. */
    public boolean refresh() {
        try {
            introduce();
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
        ConnectionMetadata known = introduction.get();
        return known != null && known.standby();
    }

    /** Whether phase two has ever reached a primary here. */
    boolean wasPrimary() {
        return wasPrimary.get();
    }

    /** Whether phase two connects to that database or to a physical copy of it. */
    public boolean sharesOriginWith(DatabaseIdentity database) {
        ConnectionMetadata known = introduction.get();
        return known != null && known.database().sharesOriginWith(database);
    }

    /** Marks the database unreachable; returns false if it already was. */
    boolean isLost() {
        return lost.compareAndSet(false, true);
    }

    /** Marks the database reachable. */
    void isFound() {
        if (lost.compareAndSet(true, false)) {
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

    Admission admission() {
        return admission;
    }

    /** Whether phase two connects to that database. */
    boolean isAt(DatabaseIdentity database) {
        return introduction().filter(known -> known.database().equals(database)).isPresent();
    }

    /**
     * Whether phase two connects to a primary and may finish transactions that the role of {@code session} prepares.
     */
    boolean canFinishFor(ConnectionMetadata session) {
        return introduction()
                .filter(known -> !known.standby())
                .filter(known -> known.superuser() || known.isSameOnceTheRoleIsPutBack(session))
                .isPresent();
    }

    /** Records the gids that a scan has just found on the server; null if the scan failed. */
    public void saw(@Nullable Collection<String> gids) {
        seen = new Seen(
                gids == null || resource.isAnyOurs(gids),
                gids == null ? Set.of() : Set.copyOf(gids),
                System.nanoTime());
    }

    /** Runs the deferred callbacks of branches that, according to the last scan, other instances have finished. */
    public void hearOfOutcomes() {
        resource.hearOfOutcomes(seen.gids());
    }

    /**
     * Whether this participant may have prepared branches here: the last scan found some, or there is no scan result.
     */
    public boolean mayWait() {
        return seen.any();
    }

    /** Whether the next regular scan may find a change. An idle database needs only an occasional scan. */
    public boolean isWorthALook() {
        ConnectionMetadata known = introduction.get();
        return known == null
                || mayWait()
                || !resource.slots().isQuiet(known.database())
                || System.nanoTime() - seen.nanos() >= QUIET.toNanos();
    }

    /** While draining, each listing of branches in doubt queries the server: the last scan misses those prepared since. */
    public void setDraining(boolean draining) {
        this.draining = draining;
    }

    /** Lists the branches that wait for their decision. Their timeouts are shortened while slots are scarce. */
    List<PreparedBranch> inDoubt() {
        if (!draining && !mayWait()) {
            return resource.held().waiting();
        }
        ConnectionMetadata known = introduction.get();
        return known == null
                ? resource.inDoubt()
                : resource.inDoubt(usually -> resource.slots().timeout(known.database(), usually));
    }

    /** Returns the DataSource of phase two. */
    public DataSource phaseTwo() {
        return phaseTwo;
    }

    @Override
    public String toString() {
        return source
                + introduction()
                        .map(known -> " (database " + known.name() + ", role " + known.role() + ")")
                        .orElse(" (not reached yet)");
    }
}
