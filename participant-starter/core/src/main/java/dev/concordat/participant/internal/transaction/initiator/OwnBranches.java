package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.branch.BranchKey;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lets the initiator commit the branches in its own databases as soon as it has the decision, without waiting for their delivery. */
@FunctionalInterface
public interface OwnBranches {

    /** For a service without a database. */
    OwnBranches NONE = branches -> null;

    /** Notes that the commit of these prepared branches is about to be requested; returns null if they cannot be committed here. */
    @Nullable
    Commit beforeCommit(List<BranchKey> branches);

    /** Commits the branches locally. Run it only if the coordinators decided to commit. */
    @FunctionalInterface
    interface Commit {

        /** Commits the branches; returns whether all of them were committed within the time. */
        boolean run(Duration timeout);

        /** Returns the poll channel on which this instance confirms the commits from memory; null if it does not poll yet. */
        default @Nullable String channel() {
            return null;
        }
    }
}
