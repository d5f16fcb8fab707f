package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.DatabaseSnapshot;
import java.time.Duration;
import java.util.List;

/** The databases of this instance, as far as cuts are concerned. Thread-safe. */
public interface SnapshotSource extends AutoCloseable {

    /** Snapshots that stay readable until {@code release} runs. */
    record Export(List<DatabaseSnapshot> snapshots, Runnable release) {}

    /** Whether the instance has no database. */
    boolean isEmpty();

    /** Whether some snapshot can be read only by the instance that takes it. */
    boolean isInstanceBound();

    /** Opens connections in advance, because writers are paused during an export. Call it periodically. */
    void warmUp();

    /** Lists the prepared branches of every participant in the databases, or throws. */
    List<Gid> preparedBranches();

    /** Takes a new snapshot of every database, or throws and holds none. */
    Export export(Duration timeout);

    /** Creates a restore point in the server of every database, or throws. */
    List<DatabaseSnapshot> createRestorePoint(String name);

    @Override
    void close();
}
