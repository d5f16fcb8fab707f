package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Committed;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides the steps that take one commit request to its decision. Each method takes the result of a step and returns
 * the next step. Pure except for its own fields, and not thread-safe.
 *
 * <p>A branch list that carries all votes costs one entry and nothing else. Any other request first gets a dry run on
 * the result of a linearizable read. The state machine is pure, so applying the command to a copy shows, without a
 * write, whether votes are missing or the result is already determined.
 */
final class CommitPlan {

    /** The next action for the runner. */
    sealed interface Step {

        /** Apply the command through the log, then call {@link #applied} or {@link #refusedForSpace}. */
        record Apply(Command command) implements Step {}

        /** Perform a linearizable read, then call {@link #read}. */
        record Read() implements Step {}

        /** Request the votes of these branches with the timeout from {@link #within}, then call {@link #voted}. */
        record Ask(List<Branch> branches) implements Step {}

        /** Finished: return this reply. */
        record Answer(Reply reply) implements Step {}
    }

    private enum Stage {
        PROPOSING,
        /** Proposing the caller's original branch list. No further proposal follows. */
        PROPOSING_LAST,
        ABORTING,
        ABORTING_LAST
    }

    private final CommitOrder order;
    private final long votingEnd;
    private Stage stage = Stage.PROPOSING;
    private Command.DecideCommit proposal;
    private @Nullable NoRoomException full;
    private List<Branch> missing = List.of();
    private boolean asked;
    private boolean boundByDeadline;
    private RoundResult.@Nullable Failed failed;

    /**
     * Creates the plan for one request.
     *
     * @param nanos the current time of a monotonic clock
     */
    CommitPlan(CommitOrder order, long nanos) {
        this.order = order;
        this.votingEnd = nanos + order.votingTimeout().toNanos();
        this.proposal = order.commit(order.branches());
    }

    Step start() {
        return propose(proposal);
    }

    /** Applies the command unless a dry run shows that it would change nothing. */
    private Step propose(Command.DecideCommit command) {
        proposal = command;
        return carriesAllVotes(command) ? new Step.Apply(command) : new Step.Read();
    }

    private static boolean carriesAllVotes(Command.DecideCommit command) {
        return command.branches().stream().allMatch(branch -> branch.vote() != null)
                && command.branches().stream().anyMatch(branch -> branch.vote() == Vote.PREPARED);
    }

    /** Handles the reply to the command of the last step. */
    Step applied(Reply reply) {
        return switch (stage) {
            case PROPOSING, PROPOSING_LAST -> proposed(reply);
            case ABORTING -> isConflict(reply) ? abortInOwnWords() : ended(reply);
            case ABORTING_LAST -> ended(reply);
        };
    }

    /**
     * Handles a command that was rejected because the disk is nearly full. Returning an existing decision needs no
     * space, so a repeated request still gets it.
     *
     * @throws NoRoomException if the request cannot be served without a write
     */
    Step refusedForSpace(NoRoomException refusal) {
        boolean rehearsed = full != null || !carriesAllVotes(proposal);
        if (rehearsed || stage == Stage.ABORTING || stage == Stage.ABORTING_LAST) {
            throw refusal;
        }
        full = refusal;
        return new Step.Read();
    }

    /**
     * Handles the result of a read by making the dry run.
     *
     * @throws NoRoomException if the log has no space and there is no decision yet
     */
    Step read(CoordinatorState recent, long wallMillis) {
        Reply rehearsed =
                Protocol.apply(recent, proposal, new LogTime(wallMillis)).reply();
        boolean changes = rehearsed instanceof Reply.Accepted accepted && accepted.changed();
        if (!changes) {
            full = null;
            return proposed(rehearsed);
        }
        if (full != null) {
            throw full;
        }
        return isNothingToContradict(recent, rehearsed) ? proposed(rehearsed) : new Step.Apply(proposal);
    }

    private boolean isNothingToContradict(CoordinatorState recent, Reply rehearsed) {
        return recent.table().find(order.id()) == null
                && rehearsed instanceof Reply.Accepted accepted
                && accepted.transaction() instanceof Committed;
    }

    private Step proposed(Reply reply) {
        if (stage == Stage.PROPOSING_LAST) {
            return new Step.Answer(reply);
        }
        if (asked && isConflict(reply)) {
            // A concurrent round of this transaction decided with other votes. Use the caller's original list.
            stage = Stage.PROPOSING_LAST;
            return propose(order.commit(order.branches()));
        }
        if (reply instanceof Reply.Rejected rejected && rejected.rejection() instanceof Rejection.VotesMissing silent) {
            missing = silent.branches();
            return new Step.Ask(missing);
        }
        return new Step.Answer(reply);
    }

    /**
     * Returns the timeout for the voting round that is about to start.
     *
     * @param applied the state applied on this node
     */
    Duration within(CoordinatorState applied, long wallMillis, long nanos) {
        Duration within = Duration.ofNanos(votingEnd - nanos);
        boundByDeadline = false;
        if (applied.table().find(order.id()) instanceof Active active) {
            Duration toDeadline = Duration.ofMillis(active.deadline().millis() - wallMillis);
            boundByDeadline = toDeadline.compareTo(within) < 0;
            within = boundByDeadline ? toDeadline : within;
        }
        return within.isNegative() ? Duration.ZERO : within;
    }

    /** Handles the result of the voting round. */
    Step voted(RoundResult round) {
        List<BranchSpec> named = withVotes(proposal.branches(), missing, round.votes());
        if (round instanceof RoundResult.Failed failure) {
            failed = failure;
            stage = Stage.ABORTING;
            return new Step.Apply(abort(failure, named));
        }
        asked = true;
        return propose(order.commit(named));
    }

    private Command abort(RoundResult.Failed failure, List<BranchSpec> named) {
        return new Command.DecideAbort(
                order.id(), reason(failure), failure.detail(), named, order.owner(), order.operator(), order.trace());
    }

    private AbortReason reason(RoundResult.Failed failure) {
        return boundByDeadline && failure.reason() == AbortReason.PREPARE_TIMEOUT
                ? AbortReason.DEADLINE_PASSED
                : failure.reason();
    }

    /** Aborts with the caller's original list, because the round's votes conflict with a concurrent enlistment. */
    private Step abortInOwnWords() {
        RoundResult.Failed failure = failed;
        if (failure == null) {
            throw new IllegalStateException("an abort follows a round that failed");
        }
        stage = Stage.ABORTING_LAST;
        return new Step.Apply(abort(failure, order.branches()));
    }

    private static Step ended(Reply reply) {
        return new Step.Answer(
                reply instanceof Reply.Rejected rejected
                                && rejected.rejection() instanceof Rejection.AlreadyCommitted committed
                        ? new Reply.Accepted(committed.transaction(), false)
                        : reply);
    }

    private static boolean isConflict(Reply reply) {
        return reply instanceof Reply.Rejected rejected && rejected.rejection() instanceof Rejection.BranchConflict;
    }

    private static List<BranchSpec> withVotes(List<BranchSpec> named, List<Branch> asked, Map<BranchId, Vote> votes) {
        List<BranchSpec> voted = new ArrayList<>();
        for (BranchSpec spec : named) {
            Vote vote = votes.get(spec.branch());
            voted.add(vote == null || spec.vote() != null ? spec : spec.withVote(vote));
        }
        for (Branch branch : asked) {
            boolean isNamed = named.stream().anyMatch(spec -> spec.branch().equals(branch.id()));
            Vote vote = votes.get(branch.id());
            if (!isNamed && vote != null) {
                voted.add(branch.spec().withVote(vote));
            }
        }
        return voted;
    }
}
