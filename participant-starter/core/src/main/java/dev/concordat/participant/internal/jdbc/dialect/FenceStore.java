package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The operations on one database's fence table that differ between products. Thread-safe. */
public interface FenceStore {

    /** A cursor position in the order in which old rows are read. {@code created} is in the product's own format. */
    record Position(String created, String transaction, String branch) {}

    /**
     * A row that is older than the retention.
     *
     * @param now the database's time
     */
    record ExpiredRow(Position position, String kind, Duration age, Instant now) {}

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

    /** Logs a warning if replication would fail at the first fence row. */
    default void warnOfPublications() {}

    /** Writes a tombstone durably; false if a row exists, or another transaction holds its key for {@code lockTimeout}. */
    boolean insertTombstone(Gid.Owner owner, BranchKey key, Duration lockTimeout);

    /** Returns the statement that lets this role delete rows; empty if it already may. */
    Optional<String> missingDeleteGrant();

    /** Returns the owner's next rows past the retention, oldest first; from the beginning if {@code after} is null. */
    List<ExpiredRow> findExpired(Gid.Owner owner, Duration retention, @Nullable Position after, int limit);

    /** Checks the age again: another instance may have purged a row, and a new tombstone may have taken its key. */
    int delete(Gid.Owner owner, Duration retention, List<BranchKey> keys);
}
