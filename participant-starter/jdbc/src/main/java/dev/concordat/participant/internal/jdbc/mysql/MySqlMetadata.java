package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.mysql.Sessions.Login;
import dev.concordat.protocol.internal.XaNames;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32;

/**
 * Identifies the database of a connection: by the random id in {@code concordat_identity}, which a failover keeps, and
 * the schema's name. The server's location distinguishes copies. Until that table exists the identity is provisional.
 * Thread-safe.
 */
final class MySqlMetadata {

    /** The last part of a UUID is constant for a server process, and differs between containers with the same host name. */
    private static final String LOGIN =
            "select concat_ws('/', @@hostname, @@port, @@datadir, @@server_id, right(uuid(), 12)),"
                    + " coalesce(database(), ''), current_user(), " + MySqlDatabase.IS_REPLICA;

    private static final int MAX_DATABASES = 1_000;

    private final Sessions sessions;
    private final Map<Location, CachedDatabase> databases = new ConcurrentHashMap<>();

    private record Location(long server, String schema) {}

    private record CachedDatabase(DatabaseIdentity identity, String schema, String user) {}

    MySqlMetadata(Sessions sessions) {
        this.sessions = sessions;
    }

    /** {@code phaseTwo} is true for the connections that define the service's databases. */
    ConnectionMetadata of(Connection connection, boolean phaseTwo) throws SQLException {
        PhysicalConnection physical = PhysicalConnection.find(connection);
        Sessions.Session session = sessions.of(physical);
        Login login = session.login;
        boolean fresh = login == null;
        if (login == null || login.standby()) {
            login = login(connection);
        }
        Location location = new Location(login.server(), login.schema());
        CachedDatabase cached = databases.get(location);
        if (cached == null || !cached.identity().hasStableTag() || (fresh && phaseTwo)) {
            boolean opensTransaction = !connection.getAutoCommit() && physical != null && !physical.inTransaction();
            CachedDatabase identified = identify(connection, login, opensTransaction);
            // An account that may only read need not see the id that another account has found.
            boolean hidden = cached != null
                    && cached.identity().hasStableTag()
                    && !identified.identity().hasStableTag()
                    && !cached.user().equals(login.user());
            cached = cached != null && hidden ? cached : identified;
            if (!phaseTwo && !cached.identity().hasStableTag() && !databases.containsKey(location)) {
                cached = findOnSameServer(login).orElse(cached);
            }
            cache(location, cached, phaseTwo);
        }
        session.login = login;
        // Any user may finish any prepared transaction, as a superuser may elsewhere.
        return new ConnectionMetadata(
                cached.identity(), cached.schema(), login.user(), login.user(), true, "0", login.standby(), 0, false);
    }

    private void cache(Location location, CachedDatabase cached, boolean phaseTwo) {
        if (databases.size() >= MAX_DATABASES) {
            databases.clear();
        }
        if (phaseTwo || cached.identity().hasStableTag()) {
            databases.put(location, cached);
        }
    }

    /** A transaction spans the whole server, so a connection that the application has moved to another schema keeps its fence. */
    private Optional<CachedDatabase> findOnSameServer(Login login) {
        return databases.values().stream()
                .filter(other -> other.identity().started() == login.server()
                        && other.identity().hasStableTag()
                        && other.user().equals(login.user()))
                .min(Comparator.comparing(CachedDatabase::schema));
    }

    /** Queries the number that distinguishes the connection's server from its copies. */
    static long serverOf(Connection connection) throws SQLException {
        return login(connection).server();
    }

    private static Login login(Connection connection) throws SQLException {
        boolean replicates = HostList.leadsToReplica(connection);
        return Sql.query(connection, LOGIN, row -> {
            row.next();
            long server = Long.parseUnsignedLong(XaNames.hash(row.getString(1)), 16);
            return new Login(server, row.getString(2), row.getString(3), row.getBoolean(4) || replicates);
        });
    }

    /** {@code opensTransaction} is true if the query opens a transaction, which would prevent XA START. */
    private static CachedDatabase identify(Connection connection, Login login, boolean opensTransaction)
            throws SQLException {
        String id = MySqlFenceSchema.readId(connection, "select id from " + MySqlDatabase.IDENTITY)
                .orElse("started " + Long.toHexString(login.server()));
        if (opensTransaction) {
            MySqlDatabase.execute(connection, "rollback");
        }
        CRC32 schema = new CRC32();
        schema.update(login.schema().getBytes(StandardCharsets.UTF_8));
        return new CachedDatabase(
                new DatabaseIdentity(id, schema.getValue(), login.server()), login.schema(), login.user());
    }
}
