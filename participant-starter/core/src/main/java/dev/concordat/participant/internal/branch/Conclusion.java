package dev.concordat.participant.internal.branch;

import dev.concordat.protocol.BranchRequest;
import java.util.List;

/** The way the initiator completes its transaction, derived from its {@link BranchRegistry}. */
public sealed interface Conclusion {

    /**
     * No branch that a commit would include is prepared, so there is no outcome to decide (protocol.md: What one
     * transaction costs).
     *
     * @param leftOut branches of failed calls; sending them an abort saves them from waiting for their timeout
     * @param unnamed whether there may be more such branches, which learn of the abort through their inquiries
     */
    record Nothing(List<BranchRequest> leftOut, boolean unnamed) implements Conclusion {

        /** Creates the conclusion of a transaction that knows all branches of its failed calls. */
        public Nothing(List<BranchRequest> leftOut) {
            this(leftOut, false);
        }

        public Nothing {
            leftOut = List.copyOf(leftOut);
        }
    }

    /** Request a commit with these branches. */
    record Commit(List<BranchRequest> branches) implements Conclusion {
        public Commit {
            branches = List.copyOf(branches);
        }
    }

    /**
     * Abort the transaction.
     *
     * @param branches the branches that may be prepared and whose participants are known
     * @param mustBeTold whether any branch may be prepared, including one whose id is unknown
     */
    record Abort(AbortCause cause, List<BranchRequest> branches, boolean mustBeTold) implements Conclusion {
        public Abort {
            branches = List.copyOf(branches);
        }
    }
}
