package dev.concordat.participant.internal.jdbc.datasource;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the phase-two connections of database users that the application's pools no longer use, for example after a
 * secrets manager rotated the user name. They are kept until the server rejects the login. Branches that are still
 * prepared under that user are then reported through the new user's connections, with the required GRANT.
 */
final class FormerLogins {

    private static final Logger LOG = LoggerFactory.getLogger(FormerLogins.class);
    private static final String INVALID_AUTHORIZATION = "28";
    private static final int MAX_CAUSES = 10;

    /** Limits the previous logins per DataSource, so that frequent rotation does not accumulate pools. */
    private static final int MAX_FORMER_LOGINS = 8;

    private FormerLogins() {}

    /** Returns the members of each DataSource whose current user differs from the users of all its members. */
    static List<List<DatabaseEntry>> withChangedLogin(List<DatabaseEntry> entries) {
        return byDataSource(entries).stream()
                .filter(group ->
                        group.stream().allMatch(entry -> entry.connections().hasLoginChanged()))
                .toList();
    }

    private static List<List<DatabaseEntry>> byDataSource(List<DatabaseEntry> entries) {
        IdentityHashMap<DataSource, List<DatabaseEntry>> found = new IdentityHashMap<>();
        entries.forEach(
                entry -> found.computeIfAbsent(entry.connections().applicationDataSource(), unused -> new ArrayList<>())
                        .add(entry));
        return List.copyOf(found.values());
    }

    /** Returns the members with a previous login that the server rejects or that exceeds the limit. */
    static List<DatabaseEntry> retired(List<DatabaseEntry> entries) {
        List<DatabaseEntry> retired = new ArrayList<>();
        for (List<DatabaseEntry> group : byDataSource(entries)) {
            List<DatabaseEntry> former = group.stream()
                    .filter(entry -> entry.connections().isFormerLogin())
                    .toList();
            for (DatabaseEntry entry : former) {
                if (former.indexOf(entry) < former.size() - MAX_FORMER_LOGINS || isLoginRejected(entry)) {
                    retired.add(entry);
                }
            }
        }
        return retired;
    }

    private static boolean isLoginRejected(DatabaseEntry entry) {
        try {
            entry.database().fetchMetadata();
            return false;
        } catch (SQLException e) {
            if (!isAuthorizationFailure(e)) {
                return false;
            }
            LOG.warn(
                    "A previous login of a DataSource is no longer accepted. Its unfinished prepared"
                            + " branches will be logged with the GRANT that they need, database={}, problem={}",
                    entry.database(),
                    e.toString());
            return true;
        }
    }

    private static boolean isAuthorizationFailure(SQLException thrown) {
        Throwable cause = thrown;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof SQLException sql
                    && String.valueOf(sql.getSQLState()).startsWith(INVALID_AUTHORIZATION)) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }
}
