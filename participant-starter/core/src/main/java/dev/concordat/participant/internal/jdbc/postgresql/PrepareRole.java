package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.context.ExpiringCache;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Determines the role under which branches are prepared. A prepared transaction belongs to the role that is current at
 * PREPARE, and only that role can finish it. The session therefore first switches back to the role of phase two,
 * regardless of the role that the application has set. Thread-safe.
 */
final class PrepareRole {

    private static final String STANDING = "select session_user, current_user,"
            + " (select rolsuper from pg_catalog.pg_roles where rolname = current_user)";
    private static final String MEMBER = "select coalesce((select pg_catalog.pg_has_role(current_user, oid, 'MEMBER')"
            + " from pg_catalog.pg_roles where rolname = ?), false)";

    private static final int MAX_LOGINS = 1_000;
    private static final Duration KEPT = Duration.ofMinutes(10);

    private final JdbcTemplate jdbc;
    private final LongSupplier nanos;
    private final AtomicReference<@Nullable Known> known = new AtomicReference<>();

    /** The roles of the phase-two connections after their initialisation. */
    private record Standing(String login, String session, String current, boolean superuser) {}

    /**
     * The roles of phase two, and the statements derived from them per application login. Both are invalidated
     * together.
     */
    private record Known(Standing standing, ExpiringCache<String, PutBack> roles) {}

    /**
     * The statements that switch a session back to the role of phase two.
     *
     * @param authorization the resulting session authorization; null if unknown
     * @param session the statement that sets that authorization
     * @param role the statement that sets the role
     */
    record PutBack(@Nullable String authorization, String session, String role) {

        /** Omits the authorization statement if the server already reports that value. It never reports the role. */
        String sql(@Nullable String reported) {
            return reported != null && reported.equals(authorization) ? role : session + role;
        }
    }

    /** {@code nanos} is a monotonic clock, used to recheck grants periodically. */
    PrepareRole(DataSource phaseTwo, LongSupplier nanos) {
        this.jdbc = new JdbcTemplate(phaseTwo);
        this.nanos = nanos;
    }

    /**
     * Returns the statements that reset the role on a connection opened as {@code login}, which is null if unknown.
     *
     * @throws UnfinishableException if phase two could not finish the resulting prepared transaction
     */
    PutBack roleFor(@Nullable String login) throws SQLException {
        Known now = known();
        Optional<PutBack> remembered = now.roles().get(String.valueOf(login));
        if (remembered.isPresent()) {
            return remembered.get();
        }
        Standing phaseTwo = now.standing();
        requireFinishable(login, phaseTwo);
        boolean isLogin = phaseTwo.session().equals(phaseTwo.login());
        String session = isLogin ? "default" : quoted(phaseTwo.session());
        String role = phaseTwo.current().equals(phaseTwo.session()) ? "none" : quoted(phaseTwo.current());
        PutBack putBack = new PutBack(
                isLogin ? login : phaseTwo.session(),
                "set local session authorization " + session + "; ",
                "set local role " + role + "; ");
        now.roles().put(String.valueOf(login), putBack);
        return putBack;
    }

    /** Clears the cache, because roles may have been granted or changed. */
    void forget() {
        known.set(null);
    }

    private void requireFinishable(@Nullable String login, Standing phaseTwo) throws SQLException {
        boolean named = !phaseTwo.current().equals(phaseTwo.login());
        if (login == null || named || login.equals(phaseTwo.current()) || phaseTwo.superuser()) {
            return;
        }
        if (!Boolean.TRUE.equals(jdbc.queryForObject(MEMBER, Boolean.class, login))) {
            throw new UnfinishableException(
                    "the prepared transaction would be owned by " + login + ", but this service finishes branches as "
                            + phaseTwo.current() + ": GRANT " + login + " TO "
                            + phaseTwo.current()
                            + ", or connect both as the same role");
        }
    }

    private Known known() {
        Known now = known.get();
        if (now == null) {
            Standing standing = jdbc.execute((ConnectionCallback<Standing>) PrepareRole::read);
            if (standing == null) {
                throw new IllegalStateException("the database did not return the role of this service");
            }
            now = new Known(standing, new ExpiringCache<>(MAX_LOGINS, KEPT, nanos));
            known.set(now);
        }
        return now;
    }

    private static Standing read(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(STANDING)) {
            row.next();
            String login = connection.getMetaData().getUserName();
            return new Standing(login, row.getString(1), row.getString(2), row.getBoolean(3));
        }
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
