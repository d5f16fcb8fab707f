package dev.concordat.participant.internal.jdbc.fence;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.FenceKind;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * Access to the fence rows that prove the outcomes of this participant's branches. A visible row never changes. Work
 * rows are not written through this port, because they are part of the branch's own transaction.
 */
public interface FenceJournal {

    /** Returns the kind of the visible row. Empty proves nothing: the branch may be in flight or prepared. */
    Optional<FenceKind> find(BranchKey key);

    /** Like {@link #find}, for several branches in one query. Absence from the result proves nothing. */
    Map<BranchKey, FenceKind> findAll(Collection<BranchKey> keys);

    /**
     * Writes a tombstone, which makes late work of the branch fail. Durable on return.
     *
     * @return false if an in-flight or prepared transaction holds the key, or a row already exists; the caller must
     *     then read the evidence again
     */
    boolean writeTombstone(BranchKey key);
}
