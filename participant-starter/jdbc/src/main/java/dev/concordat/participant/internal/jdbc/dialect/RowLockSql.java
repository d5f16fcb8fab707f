package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.PreparedStatementSetter;
import org.springframework.jdbc.core.ResultSetExtractor;

/**
 * The SQL that locks rows of the application's tables before an update, and finds out who has changed them. Its connections are the
 * driver's own. Thread-safe.
 */
public interface RowLockSql {

    /** The name under which {@link #traits} lists what the server may hide from the user. */
    String ANY_NAME = "*";

    SqlSyntax syntax();

    /** Identifies the database and the login, as far as the driver knows them. Sends nothing. */
    String address(Connection connection) throws SQLException;

    /** Returns the clauses that lock a query's rows as an update would, if possible in the order of its first column. */
    String lockClause();

    /** Whether a plain read can return an older version of a row than the one that the transaction has locked. */
    boolean readsBehindLocks();

    /** Whether the lock failed because the row has changed since the transaction's snapshot. */
    boolean isChangedSinceSnapshot(SQLException failure);

    /**
     * Runs a query. Returns empty if the server rejects it as such, as for a missing privilege, and then leaves the transaction usable.
     *
     * @param trial a query without parameters that the server rejects for the same reasons, and that is planned but not run. Null
     *     if it has succeeded before
     * @throws SQLException if the application's own statement could have failed likewise, as after a deadlock or in read-only mode
     */
    <T> Optional<T> tryQuery(
            Connection connection,
            @Nullable String trial,
            String sql,
            PreparedStatementSetter setter,
            ResultSetExtractor<T> extractor)
            throws SQLException;

    /** Returns empty if rows do not name their writer. */
    Optional<RowVersions> versions();

    /**
     * Returns a query for the name and the {@link Trait} of each of these tables and functions that has one. It may list others too. All
     * names are in lower case, and {@code schemas} are those that qualify them.
     */
    Lookup traits(Set<String> names, Set<String> schemas);

    /** A query of the catalog. */
    record Lookup(String sql, List<String> arguments) {}

    /** A reason why a statement may change rows that it does not name, or why a row may change with another table. */
    enum Trait {
        /** A view or a foreign table. */
        VIEW,
        /** A table that shares its rows with a parent or a child. */
        PARTITION,
        /** A table with triggers or rules. */
        TRIGGER,
        /** A table with a foreign key that changes its rows. */
        CASCADE,
        /** A function that may write. */
        FUNCTION
    }
}
