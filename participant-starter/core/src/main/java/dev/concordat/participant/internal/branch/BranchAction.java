package dev.concordat.participant.internal.branch;

import dev.concordat.participant.branch.Order;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.WireName;
import org.jspecify.annotations.Nullable;

/** What to do next about an {@link Order}. */
public sealed interface BranchAction {

    /** Commit the prepared transaction, then look again. */
    record CommitPrepared() implements BranchAction {}

    /** Roll the prepared transaction back, then look again. */
    record RollBackPrepared() implements BranchAction {}

    /** Write a tombstone, then look again. */
    record LeaveTombstone() implements BranchAction {}

    /** Nothing can be done now; the order must come again. */
    record AskAgain(String detail) implements BranchAction {}

    /** Answer; nothing is left to do. */
    record Answer(WireName result, @Nullable String detail) implements BranchAction {

        /** The answer to a question for a vote. */
        static Answer vote(Vote vote, @Nullable String detail) {
            return new Answer(vote, detail);
        }

        /** The answer to a commit. */
        static Answer commit(CommitResult result, @Nullable String detail) {
            return new Answer(result, detail);
        }

        /** The answer to an abort. */
        static Answer abort(AbortResult result, @Nullable String detail) {
            return new Answer(result, detail);
        }
    }
}
