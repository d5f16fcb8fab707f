package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Caches the database and role of each physical connection, at the cost of one query per connection and none per
 * branch. If no transaction is open, the query does not open one, so it takes no snapshot that the business statements
 * would see. Thread-safe.
 *
 * <p>A server is identified by the system identifier that {@code initdb} gave it, which its physical copies share, and
 * by its start time in microseconds: no two servers share that, and no connection outlives it. Where {@code
 * pg_control_system()} is not allowed, the start time takes the place of the system identifier.
 */
final class PostgresMetadata {

    private static final String SYSTEM_IDENTIFIER =
            "(select system_identifier::text from pg_catalog.pg_control_system())";
    private static final String STARTED =
            "(extract(epoch from pg_catalog.pg_postmaster_start_time()) * 1000000)::bigint";
    private static final String STARTED_AT = "'started ' || " + STARTED;
    private static final String PRIVILEGE_QUERY =
            "select pg_catalog.has_function_privilege('pg_catalog.pg_control_system()', 'execute')";
    private static final String QUERY_TAIL = " as server, d.oid::bigint as oid, d.datname::text as name,"
            + " session_user::text as session_user_name, current_user::text as role_name,"
            + " (select r.rolsuper from pg_catalog.pg_roles r where r.rolname = current_user) as superuser,"
            + " pg_catalog.current_setting('lock_timeout') as lock_timeout, pg_catalog.pg_is_in_recovery() as standby,"
            + " pg_catalog.pg_backend_pid() as backend, " + STARTED + " as started"
            + " from pg_catalog.pg_database d where d.datname = pg_catalog.current_database()";

    private final Map<Connection, ConnectionMetadata> cache = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * Returns the connection's metadata. It is queried again only if the connection cannot be unwrapped to the
     * driver's, or if a standby has reported its promotion. A standby does so with its next response, so {@link
     * ConnectionMetadata#standby} may be out of date.
     *
     * @throws SQLException if the server does not respond or is not PostgreSQL
     */
    ConnectionMetadata of(Connection connection, boolean refresh) throws SQLException {
        Connection physical = PostgresDriver.find(connection);
        if (physical == null) {
            return loadInTransaction(connection);
        }
        ConnectionMetadata metadata = cache.get(physical);
        if (metadata == null
                || (metadata.standby() && (refresh || !"on".equals(Pgjdbc.setting(physical, "in_hot_standby"))))) {
            metadata = load(physical);
            cache.put(physical, metadata);
        }
        return metadata;
    }

    private static ConnectionMetadata load(Connection physical) throws SQLException {
        if (Pgjdbc.state(physical) != DriverView.State.IDLE) {
            return loadInTransaction(physical);
        }
        // Switching the mode sends nothing while no transaction is open.
        return BorrowedConnection.inAutoCommit(physical, () -> loadWhileIdle(physical));
    }

    /** Without an open transaction a failed query does no harm, so the privilege is not checked first. */
    private static ConnectionMetadata loadWhileIdle(Connection connection) throws SQLException {
        try {
            return query(connection, SYSTEM_IDENTIFIER);
        } catch (SQLException e) {
            if (PostgresStates.INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                return query(connection, STARTED_AT);
            }
            throw e;
        }
    }

    /** Checks the privilege first, because a failed query would abort the open transaction. */
    private static ConnectionMetadata loadInTransaction(Connection connection) throws SQLException {
        boolean allowed = Sql.query(connection, PRIVILEGE_QUERY, row -> row.next() && row.getBoolean(1));
        return query(connection, allowed ? SYSTEM_IDENTIFIER : STARTED_AT);
    }

    private static ConnectionMetadata query(Connection connection, String server) throws SQLException {
        return Sql.query(connection, "select " + server + QUERY_TAIL, row -> {
            if (!row.next()) {
                throw new SQLException("the server did not return the identity of the database");
            }
            int backend = row.getInt("backend");
            return new ConnectionMetadata(
                    new DatabaseIdentity(row.getString("server"), row.getLong("oid"), row.getLong("started")),
                    row.getString("name"),
                    row.getString("session_user_name"),
                    row.getString("role_name"),
                    row.getBoolean("superuser"),
                    row.getString("lock_timeout"),
                    row.getBoolean("standby"),
                    backend,
                    PostgresDriver.PRESENT && Pgjdbc.hasDifferentBackendPid(connection, backend));
        });
    }
}
