package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.resource.DefaultResource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Registry of the service's participating databases, which finds the one that a connection has reached. Thread-safe. */
public final class Databases {

    private static final int VALIDATION_SECONDS = 5;

    private final ConnectionMetadataCache introductions;
    private final List<ParticipatingDatabase> all = new CopyOnWriteArrayList<>();
    private final Copies copies = new Copies(all);
    private final Set<String> unseen = ConcurrentHashMap.newKeySet();
    private final DefaultResource resource = new DatabaseRouter(all, copies, () -> !unseen.isEmpty());
    private volatile Runnable renewal = () -> {};

    /** The database in which phase two finishes a connection's local transaction, or the reason why there is none. */
    sealed interface Home {

        /**
         * Phase two finishes the transaction in this database.
         *
         * @param tag suffix of the database's branch ids; null if there is no other database
         * @param reached the connection's metadata
         */
        record At(ParticipatingDatabase database, @Nullable String tag, ConnectionMetadata reached) implements Home {

            /** Whether the connection reached a standby other than the server of phase two: it must prepare nothing. */
            boolean isReplica() {
                return reached.standby() && !database.isAt(reached.database());
            }
        }

        /** Phase two of this service cannot finish the transaction. */
        record Nowhere(String reason) implements Home {}
    }

    /** Creates an empty registry. */
    public Databases(ConnectionMetadataCache introductions) {
        this.introductions = introductions;
    }

    /** Returns the cache that identifies a connection's database and role. */
    public ConnectionMetadataCache introductions() {
        return introductions;
    }

    /** Sets the action that runs when phase two cannot finish a connection's branches: logins may have changed. */
    public void renewBy(Runnable renewal) {
        this.renewal = renewal;
    }

    /** Announces a DataSource bean whose database will participate, but cannot be queried until the bean is created. */
    public void expect(String source) {
        unseen.add(source);
    }

    /** Records that the DataSource bean has been created. */
    public void isMade(String source) {
        unseen.remove(source);
    }

    /** Adds a participating database. */
    public void add(ParticipatingDatabase database) {
        all.add(database);
    }

    /** Removes a database whose branches are finished through another entry. */
    public void remove(ParticipatingDatabase database) {
        all.remove(database);
    }

    /**
     * Returns the participating databases. A standby is left out until its promotion, unless it replaces a primary or
     * there is no other database.
     */
    public List<ParticipatingDatabase> all() {
        return copies.participating();
    }

    /** Whether the database is one of {@link #all}. */
    public boolean participates(ParticipatingDatabase database) {
        return copies.participates(database);
    }

    /** Whether the database is a standby whose primary participates. */
    public boolean isReplica(ParticipatingDatabase database) {
        return copies.isReplica(database);
    }

    /** Whether a database cannot be searched yet: a standby without its primary, or one whose DataSource is not created. */
    public boolean isIncomplete() {
        return !unseen.isEmpty() || all.stream().anyMatch(database -> database.isStandby() && !isReplica(database));
    }

    /** Whether another primary seems to be a clone of this one. It may also be the same server, known from before a restart. */
    public boolean hasClone(ParticipatingDatabase database) {
        return database.introduction()
                .filter(known -> copies.hasClone(known.database()))
                .isPresent();
    }

    /** Finds the database that this connection has actually reached, regardless of its DataSource. */
    Home homeOf(Connection connection) throws SQLException {
        ConnectionMetadata reached = introductions.of(connection);
        ParticipatingDatabase home = finisherOf(reached);
        if (home == null) {
            home = followRestart(connection, reached);
        }
        if (home == null) {
            // A database that was unreachable may be back, or another server may have taken its place.
            all.forEach(ParticipatingDatabase::refresh);
            home = finisherOf(reached);
        }
        if (home == null) {
            renewal.run();
            home = finisherOf(reached);
        }
        if (home == null) {
            return new Home.Nowhere(whyNowhere(reached));
        }
        return new Home.At(home, severalTakePart() ? copies.tagOf(reached.database()) : null, reached);
    }

    /** A branch on a standby only reads, so it can belong to the primary. */
    private @Nullable ParticipatingDatabase finisherOf(ConnectionMetadata reached) {
        ParticipatingDatabase primary = null;
        for (ParticipatingDatabase database : all) {
            if (database.canFinishFor(reached)) {
                if (database.isAt(reached.database())) {
                    return database;
                }
                if (primary == null && reached.standby() && database.sharesOriginWith(reached.database())) {
                    primary = database;
                }
            }
        }
        return primary;
    }

    /** After a restart or a failover, either this connection or those of phase two still refer to the former server. */
    private @Nullable ParticipatingDatabase followRestart(Connection connection, ConnectionMetadata reached)
            throws SQLException {
        List<ParticipatingDatabase> others = all.stream()
                .filter(database -> database.sharesOriginWith(reached.database()) && !database.isAt(reached.database()))
                .sorted(Comparator.comparing(ParticipatingDatabase::isStandby))
                .toList();
        if (!others.isEmpty() && !connection.isValid(VALIDATION_SECONDS)) {
            throw new SQLException(
                    "The connection is broken: its database server has restarted or failed over", "08006");
        }
        for (ParticipatingDatabase database : others) {
            if (finisherOf(reached) == null && !(database.refresh() && database.isAt(reached.database()))) {
                database.reconnect();
                database.refresh();
            }
        }
        return finisherOf(reached);
    }

    private boolean severalTakePart() {
        return all.size() > 1 && marks(all()).stream().distinct().count() > 1;
    }

    static List<Object> marks(List<ParticipatingDatabase> databases) {
        return databases.stream().map(Databases::mark).toList();
    }

    /** Returns a key that is equal for all entries that reach the same database. */
    static Object mark(ParticipatingDatabase database) {
        return database.introduction().<Object>map(ConnectionMetadata::database).orElse(database);
    }

    private String whyNowhere(ConnectionMetadata reached) {
        String here = "the connection has reached the database '" + reached.name() + "' as the role '" + reached.role()
                + "', ";
        Optional<ParticipatingDatabase> sameDatabase = all.stream()
                .filter(database -> !database.isStandby())
                .filter(database -> database.isAt(reached.database())
                        || (reached.standby() && database.sharesOriginWith(reached.database())))
                .findFirst();
        if (sameDatabase.isPresent()) {
            return here + "but phase two, which connects there as "
                    + sameDatabase
                            .get()
                            .introduction()
                            .map(ConnectionMetadata::role)
                            .orElse("")
                    + ", may not finish what that role prepares. Use the same login and initial role"
                    + " for both, or declare the DataSource with this login as a separate bean";
        }
        if (reached.standby()) {
            return here + "on a standby whose primary this service does not reach; branches can begin there"
                    + " after its promotion. Point the URL at the primary (targetServerType=primary), or,"
                    + " if the DataSource only reads, list its bean in"
                    + " concordat.participant.excluded-data-sources, which gives up atomicity for any"
                    + " writes through it";
        }
        if (all.stream().anyMatch(database -> database.sharesOriginWith(reached.database()))) {
            return here + "but phase two of this service reaches only a copy of it on another server (" + all
                    + "); during a failover, try again. If it is a clone, make its DataSource a bean";
        }
        return here + "which phase two of this service does not reach (" + all
                + "). Declare its DataSource as a bean, or as a target that an"
                + " AbstractRoutingDataSource has at startup, or list the bean that connects there"
                + " in concordat.participant.excluded-data-sources, which gives up atomicity for its"
                + " writes";
    }

    /** Returns the databases as one resource. It is not a bean, so that applications inject only their own resources. */
    public DefaultResource resource() {
        return resource;
    }
}
