package dev.concordat.participant.internal.jdbc.dialect;

/**
 * The server and session properties of a connection, queried before the first business statement of a branch.
 *
 * @param database the database that the connection has reached
 * @param name name of that database, for messages
 * @param sessionUser the login role
 * @param role the session's current role; differs from the login if the pool's initialisation SQL has set it
 * @param superuser whether that role may finish the prepared transactions of any role
 * @param lockTimeout the session's own lock timeout, in the product's format; {@code 0} means no limit
 * @param standby whether the server is a standby, where nothing can be prepared or finished
 * @param backend id of the server process for this session
 * @param pooled whether a connection pooler is in between, detected by a process id that differs between driver and
 *     server
 */
public record ConnectionMetadata(
        DatabaseIdentity database,
        String name,
        String sessionUser,
        String role,
        boolean superuser,
        String lockTimeout,
        boolean standby,
        int backend,
        boolean pooled) {

    /** Whether both sessions prepare as the same role, once each has switched back to the role of phase two. */
    public boolean hasSamePrepareRole(ConnectionMetadata other) {
        return role.equals(other.role) || sessionUser.equals(other.sessionUser);
    }

    /** Whether both sessions use the same database with the same roles. */
    public boolean hasSameDatabaseAndRoles(ConnectionMetadata other) {
        return database.equals(other.database)
                && sessionUser.equals(other.sessionUser)
                && role.equals(other.role)
                && superuser == other.superuser;
    }

    /** Whether the session has its own lock timeout. */
    public boolean hasLockTimeout() {
        return !"0".equals(lockTimeout);
    }
}
