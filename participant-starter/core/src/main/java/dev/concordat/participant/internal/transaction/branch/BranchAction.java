package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.WireName;
import org.jspecify.annotations.Nullable;

/** The next action in executing an {@link Order} whose result has the type {@code R}. */
public sealed interface BranchAction<R extends WireName> {

    /** Commit the prepared transaction, then read the evidence again. */
    record CommitPrepared<R extends WireName>() implements BranchAction<R> {}

    /** Roll back the prepared transaction, then read the evidence again. */
    record RollBackPrepared<R extends WireName>() implements BranchAction<R> {}

    /** Write a tombstone, then read the evidence again. */
    record WriteTombstone<R extends WireName>() implements BranchAction<R> {}

    /** No action is possible now; the order must be retried. */
    record Retry<R extends WireName>(String detail) implements BranchAction<R> {}

    /** Return this result; the order needs no further action. */
    record Result<R extends WireName>(R result, @Nullable String detail) implements BranchAction<R> {}
}
