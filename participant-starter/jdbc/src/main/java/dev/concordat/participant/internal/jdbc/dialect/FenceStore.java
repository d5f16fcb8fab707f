package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.purge.PurgeSql;
import dev.concordat.participant.internal.transaction.branch.Gid;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/** The operations on one database's fence table that differ between products. Thread-safe. */
public interface FenceStore {

    /**
     * Returns the table, qualified by its schema.
     *
     * @throws IllegalStateException if the table does not exist
     */
    FenceTable table();

    /**
     * Creates the table unless it exists, also when several instances do so concurrently.
     *
     * @return whether it was missing
     * @throws MissingFenceException if this role cannot create it
     */
    boolean create() throws SQLException;

    /** Whether {@link #create} would create the table in a schema that has no table or view yet; false if this role may not. */
    boolean isSchemaEmpty() throws SQLException;

    /** Logs a warning if replication would fail at the first fence row. */
    default void warnOfPublications() {}

    /** Writes a tombstone durably; false if a row exists, or another transaction holds its key for {@code lockTimeout}. */
    boolean insertTombstone(Gid.Owner owner, BranchKey key, Duration lockTimeout);

    /** Returns the statement that lets this role delete rows; empty if it already may. */
    Optional<String> missingDeleteGrant();

    PurgeSql purgeSql();
}
