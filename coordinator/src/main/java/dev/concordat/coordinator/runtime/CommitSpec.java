package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.ReceiptTotals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A caller's request to commit.
 *
 * @param branches branches to add to the enlisted ones; may be empty
 * @param receipts the sums that the votes of held branches must have; they are not logged
 * @param votingTimeout the timeout of the voting round, if one is needed
 * @param awaitCompletion how long to wait for the branches after the decision; zero returns right after the decision
 * @param owner the principal that will own, or must own, the transaction; null for no particular principal
 * @param operator the caller's name if it acts as an operator, who may decide any transaction; otherwise null
 * @param trace the trace that the request belongs to, or null
 * @param calls the number of reported calls that the commit must contain, or null if the caller gave none
 * @param origin where the transaction began, or null
 */
public record CommitSpec(
        TransactionId id,
        List<BranchSpec> branches,
        ReceiptTotals receipts,
        Duration votingTimeout,
        Duration awaitCompletion,
        @Nullable String owner,
        @Nullable String operator,
        @Nullable TraceParent trace,
        @Nullable Integer calls,
        @Nullable Origin origin) {
    public CommitSpec {
        branches = List.copyOf(branches);
    }

    /** Creates a request without receipts, owner, operator, trace or origin. */
    public CommitSpec(TransactionId id, List<BranchSpec> branches, Duration votingTimeout, Duration awaitCompletion) {
        this(id, branches, ReceiptTotals.UNCHECKED, votingTimeout, awaitCompletion, null, null, null, null, null);
    }

    /** Returns a copy with the given receipts. */
    public CommitSpec withReceipts(ReceiptTotals totals) {
        return new CommitSpec(
                id, branches, totals, votingTimeout, awaitCompletion, owner, operator, trace, calls, origin);
    }

    /** Returns a copy with the given number of calls. */
    public CommitSpec withCalls(@Nullable Integer count) {
        return new CommitSpec(
                id, branches, receipts, votingTimeout, awaitCompletion, owner, operator, trace, count, origin);
    }

    /** Returns a copy with the given owner, operator and trace. */
    CommitSpec withCaller(@Nullable String newOwner, @Nullable String newOperator, @Nullable TraceParent newTrace) {
        return new CommitSpec(
                id, branches, receipts, votingTimeout, awaitCompletion, newOwner, newOperator, newTrace, calls, origin);
    }

    /** Returns a copy with the given origin. */
    CommitSpec withOrigin(@Nullable Origin newOrigin) {
        return new CommitSpec(
                id, branches, receipts, votingTimeout, awaitCompletion, owner, operator, trace, calls, newOrigin);
    }

    /** Returns a copy whose prepared branches must vote again. Their receipts were checked with their first vote. */
    CommitSpec withoutPreparedVotes() {
        Set<BranchId> repeated = new HashSet<>();
        List<BranchSpec> unvoted = new ArrayList<>();
        for (BranchSpec spec : branches) {
            // A step keeps its vote, because a commit cancels a step that has none.
            if (spec.vote() == Vote.PREPARED && !spec.step()) {
                repeated.add(spec.branch());
                unvoted.add(spec.withVote(null));
            } else {
                unvoted.add(spec);
            }
        }
        ReceiptTotals totals = receipts.withExempt(repeated);
        return new CommitSpec(
                id, unvoted, totals, votingTimeout, awaitCompletion, owner, operator, trace, calls, origin);
    }

    /** Whether a listed branch has no vote. */
    boolean lacksVotes() {
        return branches.stream().anyMatch(branch -> branch.vote() == null);
    }

    /** Whether a listed branch has neither a vote nor a holding instance. Only the current state shows whether it is a saga's step. */
    boolean mayListUnvotedStep() {
        return branches.stream().anyMatch(branch -> branch.vote() == null && branch.instance() == null);
    }

    /** Creates the commit command with these branches. */
    Command.DecideCommit toCommand(List<BranchSpec> votedBranches) {
        return new Command.DecideCommit(id, votedBranches, owner, operator, trace, calls, origin);
    }
}
