package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.transaction.branch.Gid;
import java.time.Duration;

/**
 * Remembers the branches that this process has seen MySQL prepare and detach from their sessions. MySQL can report a commit
 * that did not happen only while it detaches a branch, so for these its response is proof. A missing entry only costs a
 * query. Thread-safe.
 */
final class DetachedBranches {

    static final int MAX_KEPT = 10_000;
    private static final Duration RETENTION = Duration.ofMinutes(1);

    private final ExpiringCache<String, Long> epochs = new ExpiringCache<>(MAX_KEPT, RETENTION, System::nanoTime);

    /** {@code epoch} is the {@link MySqlDatabase#epoch} at which the branch began. */
    void record(Gid gid, long epoch) {
        epochs.put(gid.format(), epoch);
    }

    /**
     * Forgets the branch, and returns whether it was detached in this epoch. The entry serves one attempt only: after a
     * failed one, or a rollback, the server may have something else under that name.
     */
    boolean remove(Gid gid, long epoch) {
        return epochs.remove(gid.format()).filter(began -> began == epoch).isPresent();
    }
}
