package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.InDoubtBranch;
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
 * A database that takes part, reached as one role: a resource with branches, a fence and connections of its own. Which
 * database it is, it learns from the server, as soon as that can be reached. Thread-safe.
 */
public final class ParticipatingDatabase {

    private static final Logger LOG = LoggerFactory.getLogger(ParticipatingDatabase.class);

    /** Between two looks where nothing happens. What another instance has left there is found as late as that. */
    private static final Duration QUIET = Duration.ofSeconds(5);

    private final String source;
    private final DataSource phaseTwo;
    private final PostgresBranchResource resource;
    private final Admission admission;
    private final AtomicReference<@Nullable ConnectionMetadata> introduction;
    private final AtomicBoolean wasPrimary;
    private final Runnable reconnect;
    private final AtomicBoolean lost = new AtomicBoolean();
    private volatile Seen seen = new Seen(true, Set.of(), System.nanoTime());
    private volatile boolean draining;

    /** What the last look came to: whether anything of ours may be prepared, and all that is on the server, by its names. */
    private record Seen(boolean any, Set<String> gids, long nanos) {}

    private ParticipatingDatabase(
            String source,
            DataSource phaseTwo,
            AtomicReference<@Nullable ConnectionMetadata> introduction,
            AtomicBoolean wasPrimary,
            Runnable reconnect,
            PostgresBranchResource resource,
            Admission admission) {
        this.wasPrimary = wasPrimary;
        this.reconnect = reconnect;
        this.source = source;
        this.phaseTwo = phaseTwo;
        this.introduction = introduction;
        this.resource = resource;
        this.admission = admission;
    }

    /** What is made from the connections of phase two. */
    @FunctionalInterface
    public interface Parts {

        /** How branches of this database are finished. */
        PostgresBranchResource resource(DataSource phaseTwo);
    }

    /** A database whose phase-two connections are not pooled. */
    public static ParticipatingDatabase behind(
            String source,
            DataSource connections,
            ConnectionMetadataCache introductions,
            Parts parts,
            Admission admission) {
        return behind(source, connections, () -> {}, introductions, parts, admission);
    }

    /**
     * A database of which nothing is known yet.
     *
     * @param source name of the DataSource bean that leads there, for people
     * @param connections of phase two: in auto-commit mode, and never bound to a branch
     * @param reconnect retires the pooled connections, so that new ones reach the server that the URL leads to now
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
        AtomicReference<@Nullable PostgresBranchResource> resource = new AtomicReference<>();
        DataSource phaseTwo = new DelegatingDataSource(connections) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                try {
                    PostgresBranchResource made = resource.get();
                    ConnectionMetadata now = introductions.current(connection);
                    if (!now.standby()) {
                        wasPrimary.set(true);
                    } else if (isPrimary(introduction.get())) {
                        reconnect.run();
                    }
                    boolean isSomebodyElse = learn(source, introduction, now);
                    if (made != null) {
                        made.isAt(now.database());
                        if (now.standby()) {
                            made.isAtStandby();
                        }
                        if (isSomebodyElse) {
                            made.owners().forget();
                        }
                    }
                    return connection;
                } catch (SQLException | RuntimeException e) {
                    connection.close();
                    throw e;
                }
            }
        };
        PostgresBranchResource made = parts.resource(phaseTwo);
        resource.set(made);
        return new ParticipatingDatabase(source, phaseTwo, introduction, wasPrimary, reconnect, made, admission);
    }

    private static boolean isPrimary(@Nullable ConnectionMetadata known) {
        return known != null && !known.standby();
    }

    /** Whether it is now somebody else who works there: what was known of whom he may act for is void. */
    private static boolean learn(
            String source, AtomicReference<@Nullable ConnectionMetadata> known, ConnectionMetadata now) {
        ConnectionMetadata before = known.getAndSet(now);
        if (before != null && !before.database().sharesOriginWith(now.database())) {
            LOG.warn(
                    "The DataSource now connects to a different database, so this instance cannot finish"
                            + " the branches prepared in the previous one, dataSource={}, before={}, now={}",
                    source,
                    before.name() + " on server " + before.database().server(),
                    now.name() + " on server " + now.database().server());
        }
        return before != null && !before.worksAs(now);
    }

    /** Name of the DataSource bean that leads here. */
    public String source() {
        return source;
    }

    /** Where phase two leads; empty as long as it has reached nothing. */
    public Optional<ConnectionMetadata> introduction() {
        return Optional.ofNullable(introduction.get());
    }

    /**
     * Asks where phase two leads now.
     *
     * @throws SQLException if that is out of reach
     */
    public ConnectionMetadata introduce() throws SQLException {
        try (Connection connection = phaseTwo.getConnection()) {
            return introduction().orElseThrow(() -> new SQLException(connection + " did not identify its database"));
        }
    }

    /** Queries where phase two leads now; keeps what was known, and returns false, if the database is unreachable. */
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

    /** Whether phase two leads to that database or to a physical copy of it. */
    public boolean sharesOriginWith(DatabaseIdentity database) {
        ConnectionMetadata known = introduction.get();
        return known != null && known.database().sharesOriginWith(database);
    }

    /** It did not answer; true the first time. */
    boolean isLost() {
        return lost.compareAndSet(false, true);
    }

    /** It answered. */
    void isFound() {
        if (lost.compareAndSet(true, false)) {
            LOG.info("A database is reachable again, dataSource={}", source);
        }
    }

    /** What finishes branches there. */
    public PostgresBranchResource resource() {
        return resource;
    }

    /** What is prepared here for this participant and cannot be ended by it, with what to do. */
    public List<String> unfinishable() {
        return resource.unfinishable();
    }

    Admission admission() {
        return admission;
    }

    /** Whether phase two leads to that database. */
    boolean isAt(DatabaseIdentity database) {
        return introduction().filter(known -> known.database().equals(database)).isPresent();
    }

    /** Whether phase two leads to a primary, and may finish there what the role of {@code session} prepares. */
    boolean canFinishFor(ConnectionMetadata session) {
        return introduction()
                .filter(known -> !known.standby())
                .filter(known -> known.superuser() || known.isSameOnceTheRoleIsPutBack(session))
                .isPresent();
    }

    /** What somebody has just found prepared on the server, by its names; null if nobody could look. */
    public void saw(@Nullable Collection<String> gids) {
        seen = new Seen(
                gids == null || resource.isAnyOurs(gids),
                gids == null ? Set.of() : Set.copyOf(gids),
                System.nanoTime());
    }

    /** Has the callbacks run that wait here for branches which other instances have ended, as far as the last look tells. */
    public void hearOfOutcomes() {
        resource.hearOfOutcomes(seen.gids());
    }

    /** Whether something of this participant may be prepared here: the last look found some, or there was none. */
    public boolean mayWait() {
        return seen.any();
    }

    /** Whether the next regular look may tell anything new; where nothing happens, one in a while is enough. */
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

    /** What waits here for its decision; not as long as usual while slots are short. */
    List<InDoubtBranch> inDoubt() {
        if (!draining && !mayWait()) {
            return resource.held().waiting();
        }
        ConnectionMetadata known = introduction.get();
        return known == null
                ? resource.inDoubt()
                : resource.inDoubt(usually -> resource.slots().timeout(known.database(), usually));
    }

    /** Connections of phase two. */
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
