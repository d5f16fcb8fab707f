package dev.concordat.coordinator.cli.audit.rules;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The data read from one database.
 *
 * @param database its name
 * @param unreadable names of prepared transactions that have Concordat's prefix but not its format
 * @param hasFence whether the fence table was found
 * @param fence the rows of the audited cluster
 * @param foreignRows the number of rows of other clusters, which were skipped
 * @param oldestRow when the oldest fence row of any age was written; null if there is none
 * @param participants the participants with fence rows of the audited cluster, of any age
 * @param truncated whether there were more rows than were read
 * @param preparedTruncated whether there were more prepared transactions than were read
 * @param tccTable whether the open TCC branches are among {@code prepared}
 * @param outboxTable whether the held messages are among {@code prepared}
 */
public record DatabaseReading(
        String database,
        ServerReading server,
        List<PreparedBranch> prepared,
        List<String> unreadable,
        boolean hasFence,
        List<FenceRow> fence,
        long foreignRows,
        @Nullable Instant oldestRow,
        SortedSet<String> participants,
        boolean truncated,
        boolean preparedTruncated,
        TableAccess tccTable,
        TableAccess outboxTable) {

    /** The state of a table that only some participants have. */
    public enum TableAccess {
        ABSENT,
        READ,
        UNREADABLE
    }

    public DatabaseReading {
        prepared = List.copyOf(prepared);
        unreadable = List.copyOf(unreadable);
        fence = List.copyOf(fence);
        participants = new TreeSet<>(participants);
    }

    /** Returns the age of the oldest open branch; empty if there is none. */
    public Optional<Duration> oldestAge() {
        return prepared.stream().map(PreparedBranch::age).max(Duration::compareTo);
    }

    /** Whether the reading is complete, so that anything missing from it did not exist. */
    boolean isComplete() {
        return !truncated && !preparedTruncated && tccTable != TableAccess.UNREADABLE;
    }

    /** Returns the reasons why open branches may be missing from this reading, each with its remedy. */
    public List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        if (tccTable == TableAccess.UNREADABLE) {
            gaps.add("TCC branches in " + database + " were not checked; GRANT SELECT ON concordat_tcc to this role");
        }
        if (outboxTable == TableAccess.UNREADABLE) {
            gaps.add("held messages in " + database
                    + " were not checked; GRANT SELECT ON concordat_outbox to this role");
        }
        if (preparedTruncated) {
            gaps.add(database + " has more open branches than one run reads; finish the oldest, and run it again");
        }
        return gaps;
    }
}
