package dev.concordat.participant.spi;

import dev.concordat.participant.branch.BranchKey;
import java.time.Duration;
import java.util.Optional;

/**
 * One branch from its beginning to its vote. Report the result once, on the thread that enlisted, and close it. Closing it without
 * a result counts as a failure that may have left work behind: the branch is never committed, and is rolled back.
 */
public interface Enlistment extends AutoCloseable {

    /** Returns the key under which the resource stores the branch. It must reject a key that it has seen before. */
    BranchKey branch();

    /**
     * Returns the id by which the caller knows this request; empty at the initiator. A caller that got no response aborts
     * that id. The branch is then rolled back by recovery, unless the resource sees that abort and rejects the work.
     */
    Optional<BranchKey> call();

    /** Returns the time until the transaction's deadline, never negative. */
    Duration timeLeft();

    /** Reports that the work is durable and can be either committed or rolled back. */
    void prepared();

    /** Reports that the branch changed nothing, so that it needs no outcome. */
    void readOnly();

    /** Reports that the work failed and that nothing of it remains. */
    void rolledBack();

    @Override
    void close();
}
