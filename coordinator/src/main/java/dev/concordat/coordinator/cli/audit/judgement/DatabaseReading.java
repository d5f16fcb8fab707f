package dev.concordat.coordinator.cli.audit.judgement;

import java.time.Instant;
import java.util.List;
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
 * @param cutShort whether there were more rows than were read
 * @param preparedCutShort whether there were more prepared transactions than were read
 * @param tccTable whether the open TCC branches are among {@code prepared}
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
        boolean cutShort,
        boolean preparedCutShort,
        TccTable tccTable) {

    /** The state of the table {@code concordat_tcc}. */
    public enum TccTable {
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

    /** Whether the reading is complete, so that anything missing from it did not exist. */
    boolean isWhole() {
        return !cutShort && !preparedCutShort && tccTable != TccTable.UNREADABLE;
    }
}
