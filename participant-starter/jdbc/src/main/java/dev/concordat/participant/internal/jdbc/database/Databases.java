package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.transaction.resource.DefaultResource;
import dev.concordat.protocol.TransactionId;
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

    private final Dialects dialects = new Dialects();
    private final List<ParticipatingDatabase> all = new CopyOnWriteArrayList<>();
    private final List<ParticipatingDatabase> readers = new CopyOnWriteArrayList<>();
    private final DatabaseTopology topology = new DatabaseTopology(all);
    private final Set<String> pendingSources = ConcurrentHashMap.newKeySet();
    private final DefaultResource resource =
            new CompositeJdbcResource(all, topology, () -> !pendingSources.isEmpty(), this::expectsAdditions);
    private volatile boolean expectsAdditions;
    private volatile Runnable loginRefresher = () -> {};

    /** The database in which phase two finishes a connection's local transaction, or the reason why there is none. */
    public sealed interface Location {

        /**
         * Phase two finishes the transaction in this database.
         *
         * @param tag suffix of the database's branch ids; null if there is no other database
         * @param metadata the connection's metadata
         * @param mayOnlyRead whether the account has no phase two, because it cannot write
         */
        record Found(
                ParticipatingDatabase database, @Nullable String tag, ConnectionMetadata metadata, boolean mayOnlyRead)
                implements Location {

            public HeldTransactions held() {
                return database.resource().held();
            }

            /** Queries whether another instance holds the transaction in this database. */
            public boolean isHeldElsewhere(TransactionId transaction) {
                return database.resource().findRemoteHolder(transaction).isPresent();
            }

            /** Whether the connection may only read, or reached a standby other than the server of phase two: it must prepare nothing. */
            public boolean isReplica() {
                return mayOnlyRead || (metadata.standby() && !database.connectsTo(metadata.database()));
            }
        }

        /**
         * Phase two of this service cannot finish the transaction.
         *
         * @param stale whether the session is left over from before a failover, so that a new one may reach the primary
         */
        record NotFound(String reason, boolean stale) implements Location {}
    }

    /** Returns the dialects whose caches identify a connection's database and role. */
    public Dialects dialects() {
        return dialects;
    }

    /** Sets the action that runs when phase two cannot finish a connection's branches: logins may have changed. */
    public void setLoginRefresher(Runnable loginRefresher) {
        this.loginRefresher = loginRefresher;
    }

    /** Announces a DataSource bean whose database will participate, but cannot be queried until the bean is created. */
    public void expect(String source) {
        pendingSources.add(source);
    }

    /** Announces that the application may add databases at any time, also ones that had branches before a restart. */
    public void expectAdditions() {
        expectsAdditions = true;
    }

    private boolean expectsAdditions() {
        return expectsAdditions;
    }

    /** Records that the DataSource bean has been created. */
    public void markCreated(String source) {
        pendingSources.remove(source);
    }

    /** Adds a participating database. */
    public void add(ParticipatingDatabase database) {
        readers.remove(database);
        all.add(database);
    }

    /** Takes a database out of phase two, because its account may only read. */
    public void markReadOnly(ParticipatingDatabase database) {
        readers.add(database);
        all.remove(database);
    }

    /** Removes a database whose branches are finished through another entry. */
    public void remove(ParticipatingDatabase database) {
        readers.remove(database);
        all.remove(database);
    }

    /**
     * Returns the participating databases. A standby is left out until its promotion, unless it replaces a primary or
     * there is no other database.
     */
    public List<ParticipatingDatabase> all() {
        return topology.participating();
    }

    /** Whether the database is one of {@link #all}. */
    public boolean participates(ParticipatingDatabase database) {
        return topology.participates(database);
    }

    /** Whether the database is a standby whose primary participates. */
    public boolean isReplica(ParticipatingDatabase database) {
        return topology.isReplica(database);
    }

    /** Whether a database cannot be searched yet: a standby without its primary, or one whose DataSource is not created. */
    public boolean isIncomplete() {
        return !pendingSources.isEmpty()
                || all.stream().anyMatch(database -> database.isStandby() && !isReplica(database));
    }

    /** Whether another primary seems to be a clone of this one. It may also be the same server, known from before a restart. */
    public boolean hasClone(ParticipatingDatabase database) {
        return database.metadata()
                .filter(metadata -> topology.hasClone(metadata.database()))
                .isPresent();
    }

    /** Finds the database that this connection has actually reached, regardless of its DataSource. */
    public Location locate(Connection connection) throws SQLException {
        ConnectionMetadata metadata = dialects.metadata(connection);
        for (ParticipatingDatabase reader : readers) {
            if (reader.sharesOriginAndRoleWith(metadata)) {
                return new Location.Found(reader, null, metadata, true);
            }
        }
        ParticipatingDatabase database = findPhaseTwoDatabase(metadata);
        if (database == null) {
            database = reconnectAfterRestart(connection, metadata);
        }
        if (database == null) {
            // A database that was unreachable may be back, or another server may have taken its place.
            all.forEach(ParticipatingDatabase::refresh);
            database = findPhaseTwoDatabase(metadata);
        }
        if (database == null) {
            loginRefresher.run();
            database = findPhaseTwoDatabase(metadata);
        }
        if (database == null) {
            return new Location.NotFound(explainNotFound(metadata), isStale(metadata));
        }
        if (database.isFencePostponed()) {
            database.ensureFence();
            // A database may get its lasting id together with the fence table.
            return locate(connection);
        }
        return new Location.Found(
                database, hasMultipleDatabases() ? topology.tagOf(metadata.database()) : null, metadata, false);
    }

    /** Like {@link #locate}, but finds only a database that phase two has reached, and changes nothing. The result has no tag. */
    public Optional<Location.Found> findKnown(Connection connection) throws SQLException {
        ConnectionMetadata metadata = dialects.metadata(connection);
        return Optional.ofNullable(findPhaseTwoDatabase(metadata))
                .map(database -> new Location.Found(database, null, metadata, false));
    }

    /** A branch on a standby only reads, so it can belong to the primary. */
    private @Nullable ParticipatingDatabase findPhaseTwoDatabase(ConnectionMetadata metadata) {
        ParticipatingDatabase primary = null;
        for (ParticipatingDatabase database : all) {
            if (database.canFinishFor(metadata)) {
                if (database.connectsTo(metadata.database())) {
                    return database;
                }
                if (primary == null && metadata.standby() && database.sharesOriginWith(metadata.database())) {
                    primary = database;
                }
            }
        }
        return primary;
    }

    /** After a restart or a failover, either this connection or those of phase two still refer to the former server. */
    private @Nullable ParticipatingDatabase reconnectAfterRestart(Connection connection, ConnectionMetadata metadata)
            throws SQLException {
        List<ParticipatingDatabase> others = all.stream()
                .filter(database ->
                        database.sharesOriginWith(metadata.database()) && !database.connectsTo(metadata.database()))
                .sorted(Comparator.comparing(ParticipatingDatabase::isStandby))
                .toList();
        if (!others.isEmpty() && !connection.isValid(VALIDATION_SECONDS)) {
            throw new SQLException(
                    "The connection is broken: its database server has restarted or failed over", "08006");
        }
        for (ParticipatingDatabase database : others) {
            if (findPhaseTwoDatabase(metadata) == null
                    && !(database.refresh() && database.connectsTo(metadata.database()))) {
                database.reconnect();
                database.refresh();
            }
        }
        return findPhaseTwoDatabase(metadata);
    }

    private boolean isStale(ConnectionMetadata session) {
        return all.stream().anyMatch(database -> database.sharesOriginWith(session.database()))
                && all.stream().noneMatch(database -> database.connectsTo(session.database()) && !database.isStandby());
    }

    private boolean hasMultipleDatabases() {
        return all.size() > 1 && identityKeys(all()).stream().distinct().count() > 1;
    }

    static List<Object> identityKeys(List<ParticipatingDatabase> databases) {
        return databases.stream().map(Databases::identityKey).toList();
    }

    /** Returns a key that is equal for all entries that reach the same database. */
    public static Object identityKey(ParticipatingDatabase database) {
        return database.metadata().<Object>map(ConnectionMetadata::database).orElse(database);
    }

    private String explainNotFound(ConnectionMetadata metadata) {
        String prefix = "the connection has reached the database '" + metadata.name() + "' as the role '"
                + metadata.role() + "', ";
        Optional<ParticipatingDatabase> sameDatabase = all.stream()
                .filter(database -> !database.isStandby())
                .filter(database -> database.connectsTo(metadata.database())
                        || (metadata.standby() && database.sharesOriginWith(metadata.database())))
                .findFirst();
        if (sameDatabase.isPresent()) {
            return prefix + "but phase two, which connects there as "
                    + sameDatabase
                            .get()
                            .metadata()
                            .map(ConnectionMetadata::role)
                            .orElse("")
                    + ", may not finish what that role prepares. Use the same login and initial role"
                    + " for both, or declare the DataSource with this login as a separate bean";
        }
        if (metadata.standby()) {
            return prefix + "on a standby whose primary this service does not reach; branches can begin there"
                    + " after its promotion. Point the URL at the primary (targetServerType=primary), or,"
                    + " if the DataSource only reads, list its bean in"
                    + " concordat.participant.excluded-data-sources, which gives up atomicity for any"
                    + " writes through it";
        }
        if (all.stream().anyMatch(database -> database.sharesOriginWith(metadata.database()))) {
            return prefix + "but phase two of this service reaches only a copy of it on another server (" + all
                    + "); during a failover, try again. If it is a clone, make its DataSource a bean";
        }
        return prefix + "which phase two of this service does not reach (" + all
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
