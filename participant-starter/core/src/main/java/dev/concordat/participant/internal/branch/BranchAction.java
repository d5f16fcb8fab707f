package dev.concordat.participant.internal.branch;

import dev.concordat.participant.branch.Order;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.WireName;
import org.jspecify.annotations.Nullable;

/** The next action in executing an {@link Order}. */
public sealed interface BranchAction {

    /** Commit the prepared transaction, then read the evidence again. */
    record CommitPrepared() implements BranchAction {}

    /** Roll back the prepared transaction, then read the evidence again. */
    record RollBackPrepared() implements BranchAction {}

    /** Write a tombstone, then read the evidence again. */
    record WriteTombstone() implements BranchAction {}

    /** No action is possible now; the order must be retried. */
    record Retry(String detail) implements BranchAction {}

    /** Return this result; the order needs no further action. */
    record Result(WireName result, @Nullable String detail) implements BranchAction {

        /** Creates the result of a prepare order. */
        static Result vote(Vote vote, @Nullable String detail) {
            return new Result(vote, detail);
        }

        /** Creates the result of a commit order. */
        static Result commit(CommitResult result, @Nullable String detail) {
            return new Result(result, detail);
        }

        /** Creates the result of an abort order. */
        static Result abort(AbortResult result, @Nullable String detail) {
            return new Result(result, detail);
        }
    }
}
