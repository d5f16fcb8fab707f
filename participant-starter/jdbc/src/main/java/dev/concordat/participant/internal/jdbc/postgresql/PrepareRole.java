package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.support.ExpiringCache;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcOperations;

/**
 * Determines the role under which branches are prepared. A prepared transaction belongs to the role that is current at
 * PREPARE, and only that role can finish it. The session therefore first switches back to the role of phase two,
 * regardless of the role that the application has set. Thread-safe.
 */
final class PrepareRole {

    private static final String ROLES_QUERY = "select session_user, current_user,"
            + " (select rolsuper from pg_catalog.pg_roles where rolname = current_user)";
    private static final String MEMBERSHIP_QUERY =
            "select coalesce((select pg_catalog.pg_has_role(current_user, oid, 'MEMBER')"
                    + " from pg_catalog.pg_roles where rolname = ?), false)";

    private static final int MAX_LOGINS = 1_000;
    private static final Duration CACHE_TTL = Duration.ofMinutes(10);

    private final JdbcOperations jdbc;
    private final LongSupplier nanoClock;
    private final CachedLookup<RoleCache> cache = new CachedLookup<>(this::load);

    /** The roles of the phase-two connections after their initialisation. */
    private record SessionRoles(String login, String session, String current, boolean superuser) {}

    /**
     * The roles of phase two, and the statements derived from them per application login. Both are invalidated
     * together.
     */
    private record RoleCache(SessionRoles sessionRoles, ExpiringCache<String, RoleReset> resets) {}

    /**
     * The statements that switch a session back to the role of phase two.
     *
     * @param authorization the resulting session authorization; null if unknown
     * @param session the statement that sets that authorization
     * @param role the statement that sets the role
     */
    record RoleReset(@Nullable String authorization, String session, String role) {

        /** Omits the authorization statement if the server already reports that value. It never reports the role. */
        String sql(@Nullable String reported) {
            return reported != null && reported.equals(authorization) ? role : session + role;
        }
    }

    /** {@code nanoClock} is a monotonic clock, used to recheck grants periodically. */
    PrepareRole(DataSource phaseTwo, LongSupplier nanoClock) {
        this.jdbc = IndependentJdbc.of(phaseTwo);
        this.nanoClock = nanoClock;
    }

    /**
     * Returns the statements that reset the role on a connection opened as {@code login}, which is null if unknown.
     *
     * @throws UnfinishableException if phase two could not finish the resulting prepared transaction
     */
    RoleReset resetFor(@Nullable String login) throws SQLException {
        RoleCache cached = cache.get();
        Optional<RoleReset> cachedReset = cached.resets().get(String.valueOf(login));
        if (cachedReset.isPresent()) {
            return cachedReset.get();
        }
        SessionRoles phaseTwo = cached.sessionRoles();
        requireFinishable(login, phaseTwo);
        boolean isLogin = phaseTwo.session().equals(phaseTwo.login());
        String session = isLogin ? "default" : quoted(phaseTwo.session());
        String role = phaseTwo.current().equals(phaseTwo.session()) ? "none" : quoted(phaseTwo.current());
        RoleReset reset = new RoleReset(
                isLogin ? login : phaseTwo.session(),
                "set local session authorization " + session + "; ",
                "set local role " + role + "; ");
        cached.resets().put(String.valueOf(login), reset);
        return reset;
    }

    /** Clears the cache, because roles may have been granted or changed. */
    void clearCache() {
        cache.clear();
    }

    private void requireFinishable(@Nullable String login, SessionRoles phaseTwo) throws SQLException {
        boolean explicitRole = !phaseTwo.current().equals(phaseTwo.login());
        if (login == null || explicitRole || login.equals(phaseTwo.current()) || phaseTwo.superuser()) {
            return;
        }
        if (!Boolean.TRUE.equals(jdbc.queryForObject(MEMBERSHIP_QUERY, Boolean.class, login))) {
            throw new UnfinishableException(
                    "the prepared transaction would be owned by " + login + ", but this service finishes branches as "
                            + phaseTwo.current() + ": GRANT " + login + " TO "
                            + phaseTwo.current()
                            + ", or connect both as the same role");
        }
    }

    private RoleCache load() {
        SessionRoles sessionRoles = Objects.requireNonNull(jdbc.execute(PrepareRole::read));
        return new RoleCache(sessionRoles, new ExpiringCache<>(MAX_LOGINS, CACHE_TTL, nanoClock));
    }

    private static SessionRoles read(Connection connection) throws SQLException {
        return Sql.query(connection, ROLES_QUERY, row -> {
            row.next();
            String login = connection.getMetaData().getUserName();
            return new SessionRoles(login, row.getString(1), row.getString(2), row.getBoolean(3));
        });
    }

    static String quoted(String role) {
        return '"' + role.replace("\"", "\"\"") + '"';
    }

    /** Thrown if phase two would not be allowed to finish the prepared transaction. */
    static final class UnfinishableException extends SQLException {

        private static final long serialVersionUID = 1L;

        UnfinishableException(String message) {
            super(message, PostgresStates.INSUFFICIENT_PRIVILEGE);
        }
    }
}
