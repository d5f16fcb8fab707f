package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Committed;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.OlderIdRules;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.ReceiptTotals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides the steps that take one commit request to its decision. Each method takes the result of a step and returns
 * the next step. Pure except for its own fields, and not thread-safe.
 *
 * <p>A branch list that carries all votes costs one entry and nothing else. Any other request first gets a dry run. The state
 * machine is pure, so applying the command to a copy shows, without a write, whether votes are missing or the result is already
 * determined. A result counts only if the copy comes from a linearizable read.
 */
final class CommitPlan {

    /** The next action for the runner. */
    sealed interface Step {

        /** Apply the command through the log, then call {@link #onApplied} or {@link #onInsufficientSpace}. */
        record Apply(Command command) implements Step {}

        /** Perform a linearizable read, then call {@link #onRead}. */
        record Read() implements Step {}

        /** Request the votes of these branches with the timeout from {@link #votingTimeout}, then call {@link #onVotes}. */
        record RequestVotes(List<Branch> branches) implements Step {}

        /** Finished: return this reply. */
        record Respond(Reply reply) implements Step {}
    }

    private enum Stage {
        PROPOSING,
        /** Proposing the caller's original branch list. No further proposal follows. */
        PROPOSING_LAST,
        ABORTING
    }

    private final CommitSpec commitSpec;
    private final long votingDeadline;
    private Stage stage = Stage.PROPOSING;
    private Command.DecideCommit proposal;
    private @Nullable InsufficientSpaceException spaceRefusal;
    private List<Branch> unvoted = List.of();
    private Map<BranchId, Long> reportedReceipts = Map.of();
    private boolean votesCollected;
    private boolean limitedByDeadline;
    private RoundResult.@Nullable Failed failedRound;

    /**
     * Creates the plan for one request.
     *
     * @param nanos the current time of a monotonic clock
     */
    CommitPlan(CommitSpec commitSpec, long nanos) {
        this.commitSpec = commitSpec;
        this.votingDeadline = nanos + commitSpec.votingTimeout().toNanos();
        this.proposal = commitSpec.toCommand(commitSpec.branches());
    }

    /** Returns the first step on a node whose state may be out of date. */
    Step start() {
        return propose(proposal);
    }

    /**
     * Like {@link #start()}, but requests the votes of held branches without reading first. If the applied state is out of date,
     * the requests may be needless, but only the log or a read determines the response. Other branches need the read: a state that
     * lacks a step's enlistment would request its vote, and so commit a step that must be cancelled (R15).
     */
    Step start(CoordinatorState applied, long wallMillis) {
        return commitSpec.lacksVotes()
                        && !commitSpec.mayListUnvotedStep()
                        && dryRun(applied, wallMillis) instanceof Reply.Rejected rejected
                        && rejected.rejection() instanceof Rejection.VotesMissing
                ? onProposalReply(rejected)
                : start();
    }

    private Reply dryRun(CoordinatorState state, long wallMillis) {
        Rejection refusal = OlderIdRules.refusalOf(state, proposal);
        if (refusal != null) {
            return new Reply.Rejected(refusal);
        }
        Reply reply = Protocol.apply(state, proposal, new LogTime(wallMillis)).reply();
        // After the deadline a commit aborts its branches, some of which a lost log may have committed (I14).
        return reply instanceof Reply.Accepted(Decided decided, boolean _)
                        && decided.decision() == Decision.ABORT
                        && OlderIdRules.needsEvidence(state, commitSpec.id())
                ? new Reply.Rejected(new Rejection.AbortUnproven(commitSpec.id()))
                : reply;
    }

    /** Applies the command unless a dry run shows that it would change nothing. */
    private Step propose(Command.DecideCommit command) {
        proposal = command;
        return hasAllVotes(command) ? new Step.Apply(command) : new Step.Read();
    }

    private static boolean hasAllVotes(Command.DecideCommit command) {
        return command.branches().stream().allMatch(branch -> branch.vote() != null)
                && command.branches().stream().anyMatch(branch -> branch.vote() == Vote.PREPARED);
    }

    /** Handles the reply to the command of the last step. */
    Step onApplied(Reply reply) {
        return switch (stage) {
            case PROPOSING, PROPOSING_LAST -> onProposalReply(reply);
            case ABORTING -> onAbortReply(reply);
        };
    }

    /**
     * Handles a command that was rejected because the disk is nearly full. Returning an existing decision needs no
     * space, so a repeated request still gets it.
     *
     * @throws InsufficientSpaceException if the request cannot be served without a write
     */
    Step onInsufficientSpace(InsufficientSpaceException refusal) {
        boolean dryRunDone = spaceRefusal != null || !hasAllVotes(proposal);
        if (dryRunDone || stage == Stage.ABORTING) {
            throw refusal;
        }
        spaceRefusal = refusal;
        return new Step.Read();
    }

    /**
     * Handles the result of a read by making the dry run.
     *
     * @throws InsufficientSpaceException if the log has no space and there is no decision yet
     */
    Step onRead(CoordinatorState state, long wallMillis) {
        Reply dryRunReply = dryRun(state, wallMillis);
        boolean changesState = dryRunReply instanceof Reply.Accepted accepted && accepted.changed();
        if (!changesState) {
            spaceRefusal = null;
            return onProposalReply(dryRunReply);
        }
        if (spaceRefusal != null) {
            throw spaceRefusal;
        }
        return isUnknownAndReadOnly(state, dryRunReply) ? onProposalReply(dryRunReply) : new Step.Apply(proposal);
    }

    private boolean isUnknownAndReadOnly(CoordinatorState state, Reply dryRunReply) {
        return state.table().find(commitSpec.id()) == null
                && dryRunReply instanceof Reply.Accepted accepted
                && accepted.transaction() instanceof Committed;
    }

    private Step onProposalReply(Reply reply) {
        if (stage == Stage.PROPOSING_LAST) {
            return new Step.Respond(reply);
        }
        if (votesCollected && isConflict(reply)) {
            // A concurrent round of this transaction decided with other votes. Use the caller's original list.
            stage = Stage.PROPOSING_LAST;
            return propose(commitSpec.toCommand(commitSpec.branches()));
        }
        if (reply instanceof Reply.Rejected rejected
                && rejected.rejection() instanceof Rejection.VotesMissing votesMissing) {
            unvoted = votesMissing.branches();
            reportedReceipts = votesMissing.receipts();
            return new Step.RequestVotes(unvoted);
        }
        return new Step.Respond(reply);
    }

    /**
     * Returns the timeout for the voting round that is about to start.
     *
     * @param applied the state applied on this node
     */
    Duration votingTimeout(CoordinatorState applied, long wallMillis, long nanos) {
        Duration timeout = Duration.ofNanos(votingDeadline - nanos);
        limitedByDeadline = false;
        if (applied.table().find(commitSpec.id()) instanceof Active active) {
            Duration toDeadline = Duration.ofMillis(active.deadline().millis() - wallMillis);
            limitedByDeadline = toDeadline.compareTo(timeout) < 0;
            timeout = limitedByDeadline ? toDeadline : timeout;
        }
        return timeout.isNegative() ? Duration.ZERO : timeout;
    }

    /** Handles the result of the voting round. */
    Step onVotes(RoundResult round) {
        List<BranchSpec> specs = withVotes(proposal.branches(), unvoted, round.votes());
        if (checkReceipts(round) instanceof RoundResult.Failed failure) {
            failedRound = failure;
            stage = Stage.ABORTING;
            return new Step.Apply(abortCommand(failure, specs));
        }
        votesCollected = true;
        return propose(commitSpec.toCommand(specs));
    }

    /** Fails a round in which a held branch has kept other executions than the initiator accepted (S31). */
    private RoundResult checkReceipts(RoundResult round) {
        if (round instanceof RoundResult.Unanimous unanimous) {
            SortedMap<BranchId, Vote> votes = unanimous.votes();
            ReceiptTotals totals = commitSpec.receipts().withReported(reportedReceipts);
            for (BranchId branch : votes.keySet()) {
                Optional<String> mismatch = totals.findMismatch(
                        branch, votes.get(branch), unanimous.details().get(branch));
                if (mismatch.isPresent()) {
                    return new RoundResult.Failed(
                            AbortReason.VOTE_REFUSED, AbortPrefix.LOST_CALL.format(mismatch.get()), votes);
                }
            }
        }
        return round;
    }

    private Command abortCommand(RoundResult.Failed failure, List<BranchSpec> specs) {
        return new Command.DecideAbort(
                commitSpec.id(),
                reason(failure),
                failure.detail(),
                specs,
                commitSpec.owner(),
                commitSpec.operator(),
                commitSpec.trace(),
                commitSpec.origin());
    }

    private AbortReason reason(RoundResult.Failed failure) {
        return limitedByDeadline && failure.reason() == AbortReason.PREPARE_TIMEOUT
                ? AbortReason.DEADLINE_PASSED
                : failure.reason();
    }

    private Step onAbortReply(Reply reply) {
        RoundResult.Failed failure = failedRound;
        if (failure != null && isConflict(reply)) {
            // The round's votes conflict with a concurrent enlistment. Abort once more, with the caller's list.
            failedRound = null;
            return new Step.Apply(abortCommand(failure, commitSpec.branches()));
        }
        return new Step.Respond(
                reply instanceof Reply.Rejected rejected
                                && rejected.rejection() instanceof Rejection.AlreadyCommitted committed
                        ? new Reply.Accepted(committed.transaction(), false)
                        : reply);
    }

    private static boolean isConflict(Reply reply) {
        return reply instanceof Reply.Rejected rejected && rejected.rejection() instanceof Rejection.BranchConflict;
    }

    private static List<BranchSpec> withVotes(
            List<BranchSpec> specs, List<Branch> requested, Map<BranchId, Vote> votes) {
        List<BranchSpec> voted = new ArrayList<>();
        for (BranchSpec spec : specs) {
            Vote vote = votes.get(spec.branch());
            voted.add(vote == null || spec.vote() != null ? spec : spec.withVote(vote));
        }
        for (Branch branch : requested) {
            boolean isListed = specs.stream().anyMatch(spec -> spec.branch().equals(branch.id()));
            Vote vote = votes.get(branch.id());
            if (!isListed && vote != null) {
                voted.add(branch.spec().withVote(vote));
            }
        }
        return voted;
    }
}
