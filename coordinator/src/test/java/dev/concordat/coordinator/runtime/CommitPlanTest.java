package dev.concordat.coordinator.runtime;

import static dev.concordat.coordinator.runtime.RuntimeFixture.branch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.runtime.CommitPlan.Step;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests the sequence of steps of a commit. {@link CommitFlowTest} covers their execution. */
class CommitPlanTest {

    private static final long NOW = 1_750_000_000_000L;
    private static final long NANOS = 77;
    private static final TransactionId ID = TransactionId.of(NOW, new byte[10]);
    private static final Duration VOTING = Duration.ofSeconds(5);
    private static final Reply CONFLICT = new Reply.Rejected(new Rejection.BranchConflict(ID, new BranchId("1")));

    private final InsufficientSpaceException full = new InsufficientSpaceException("full");

    private static CommitPlan plan(BranchSpec... branches) {
        return new CommitPlan(new CommitSpec(ID, List.of(branches), VOTING, Duration.ZERO), NANOS);
    }

    private static CoordinatorState state(Command... commands) {
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : commands) {
            state = Protocol.apply(state, command, new LogTime(NOW)).state();
        }
        return state;
    }

    private static Command begin(Duration timeout) {
        return new Command.Begin(ID, null, timeout, null);
    }

    private static Command enlist(BranchSpec branch) {
        return new Command.Enlist(ID, branch, null);
    }

    private static Step.Apply commit(BranchSpec... branches) {
        return new Step.Apply(new Command.DecideCommit(ID, List.of(branches)));
    }

    @Nested
    class Proposing {

        @Test
        void listWithAllVotesIsProposedImmediately() {
            BranchSpec[] list = {branch("1", Vote.PREPARED), branch("2", Vote.READ_ONLY)};

            assertThat(plan(list).start()).isEqualTo(commit(list));
        }

        @Test
        void listWithAMissingVoteOrNothingToCommitGetsADryRun() {
            assertThat(plan(branch("1", Vote.PREPARED), branch("2", null)).start())
                    .isEqualTo(new Step.Read());
            assertThat(plan(branch("1", Vote.READ_ONLY)).start()).isEqualTo(new Step.Read());
            assertThat(plan().start()).isEqualTo(new Step.Read());
        }

        @Test
        void proposesTheCommandIfTheDryRunChangesTheState() {
            CommitPlan plan = plan();
            plan.start();
            CoordinatorState voted = state(begin(Duration.ofMinutes(1)), enlist(branch("1", Vote.PREPARED)));

            assertThat(plan.onRead(voted, NOW)).isEqualTo(commit());
        }

        @Test
        void returnsAnExistingDecisionFromTheDryRun() {
            CommitPlan plan = plan();
            plan.start();
            CoordinatorState decided = state(new Command.DecideCommit(ID, List.of(branch("1", Vote.PREPARED))));

            assertThat(plan.onRead(decided, NOW)).isInstanceOf(Step.Respond.class);
        }

        @Test
        void returnsAConflictWithTheCallersOwnList() {
            CommitPlan plan = plan(branch("1", Vote.PREPARED));
            plan.start();

            assertThat(plan.onApplied(CONFLICT)).isEqualTo(new Step.Respond(CONFLICT));
        }

        @Test
        void conflictWithCollectedVotesFallsBackToTheCallersList() {
            CommitPlan plan = planAwaitingVotes(branch("1", null));
            assertThat(plan.onVotes(unanimous("1"))).isEqualTo(commit(branch("1", Vote.PREPARED)));

            assertThat(plan.onApplied(CONFLICT)).isEqualTo(new Step.Read());
            assertThat(plan.onApplied(CONFLICT)).isEqualTo(new Step.Respond(CONFLICT));
        }
    }

    @Nested
    class AfterARound {

        @Test
        void eachBranchIsNamedOnceWithItsVote() {
            CommitPlan plan = plan(branch("1", Vote.PREPARED), branch("2", null));
            plan.start();
            plan.onRead(state(begin(Duration.ofMinutes(1)), enlist(branch("3", null))), NOW);

            assertThat(plan.onVotes(unanimous("2", "3")))
                    .isEqualTo(
                            commit(branch("1", Vote.PREPARED), branch("2", Vote.PREPARED), branch("3", Vote.PREPARED)));
        }

        @Test
        void failedRoundAbortsWithTheRoundsReason() {
            CommitPlan plan = planAwaitingVotes(branch("1", null));

            assertThat(plan.onVotes(failed(AbortReason.PARTICIPANT_UNREACHABLE)))
                    .isEqualTo(abort(AbortReason.PARTICIPANT_UNREACHABLE));
        }

        @Test
        void conflictingAbortIsRetriedOnceWithTheCallersList() {
            CommitPlan plan = planAwaitingVotes(branch("1", null));
            plan.onVotes(failed(AbortReason.VOTE_REFUSED));

            assertThat(plan.onApplied(CONFLICT)).isEqualTo(abort(AbortReason.VOTE_REFUSED));
            assertThat(plan.onApplied(CONFLICT)).isEqualTo(new Step.Respond(CONFLICT));
        }
    }

    @Nested
    class WithoutSpace {

        @Test
        void looksUpAPossiblyExistingDecision() {
            CommitPlan plan = plan(branch("1", Vote.PREPARED));
            plan.start();

            assertThat(plan.onInsufficientSpace(full)).isEqualTo(new Step.Read());
            assertThat(plan.onRead(state(new Command.DecideCommit(ID, List.of(branch("1", Vote.PREPARED)))), NOW))
                    .isInstanceOf(Step.Respond.class);
        }

        @Test
        void rejectsTheCommitIfNoDecisionExists() {
            CommitPlan plan = plan(branch("1", Vote.PREPARED));
            plan.start();
            plan.onInsufficientSpace(full);

            assertThatThrownBy(() -> plan.onRead(CoordinatorState.empty(), NOW)).isSameAs(full);
        }

        @Test
        void skipsTheLookupAfterADryRun() {
            CommitPlan plan = plan();
            plan.start();
            plan.onRead(state(begin(Duration.ofMinutes(1)), enlist(branch("1", Vote.PREPARED))), NOW);

            assertThatThrownBy(() -> plan.onInsufficientSpace(full)).isSameAs(full);
        }

        @Test
        void anAbortIsNotLookedUp() {
            CommitPlan plan = plan(branch("1", Vote.PREPARED));
            plan.start();
            plan.onApplied(silent("2"));
            plan.onVotes(failed(AbortReason.PREPARE_TIMEOUT));

            assertThatThrownBy(() -> plan.onInsufficientSpace(full)).isSameAs(full);

            plan.onApplied(CONFLICT);

            assertThatThrownBy(() -> plan.onInsufficientSpace(full)).isSameAs(full);
        }

        private Reply silent(String name) {
            CoordinatorState state = state(begin(Duration.ofMinutes(1)), enlist(branch(name, null)));
            return Protocol.apply(
                            state, new Command.DecideCommit(ID, List.of(branch("1", Vote.PREPARED))), new LogTime(NOW))
                    .reply();
        }
    }

    @Nested
    class VotingTimeout {

        @Test
        void callersTimeoutCountsFromTheStartOfTheCommit() {
            CommitPlan plan = planAwaitingVotes(branch("1", null));

            assertThat(plan.votingTimeout(CoordinatorState.empty(), NOW, NANOS + 1_000_000_000))
                    .isEqualTo(Duration.ofSeconds(4));
            assertThat(plan.votingTimeout(CoordinatorState.empty(), NOW, NANOS + VOTING.toNanos() + 1))
                    .isZero();
        }

        @Test
        void earlierDeadlineIsTheTimeoutAndTheAbortReason() {
            CommitPlan plan = planAwaitingVotes(branch("1", null));

            assertThat(plan.votingTimeout(state(begin(VOTING.minusMillis(1))), NOW, NANOS))
                    .isEqualTo(VOTING.minusMillis(1));
            assertThat(plan.onVotes(failed(AbortReason.PREPARE_TIMEOUT))).isEqualTo(abort(AbortReason.DEADLINE_PASSED));
        }

        @Test
        void deadlineEqualToTheTimeoutIsNotTheAbortReason() {
            CommitPlan plan = planAwaitingVotes(branch("1", null));

            assertThat(plan.votingTimeout(state(begin(VOTING)), NOW, NANOS)).isEqualTo(VOTING);
            assertThat(plan.onVotes(failed(AbortReason.PREPARE_TIMEOUT))).isEqualTo(abort(AbortReason.PREPARE_TIMEOUT));
        }
    }

    /** Returns a plan whose next step is to request the votes of its branches. */
    private static CommitPlan planAwaitingVotes(BranchSpec... branches) {
        CommitPlan plan = plan(branches);
        plan.start();
        assertThat(plan.onRead(CoordinatorState.empty(), NOW)).isInstanceOf(Step.RequestVotes.class);
        return plan;
    }

    private static RoundResult unanimous(String... branches) {
        TreeMap<BranchId, Vote> votes = new TreeMap<>();
        for (String branch : branches) {
            votes.put(new BranchId(branch), Vote.PREPARED);
        }
        return new RoundResult.Unanimous(votes);
    }

    private static RoundResult failed(AbortReason reason) {
        return new RoundResult.Failed(reason, "why", new TreeMap<>());
    }

    private static Step.Apply abort(AbortReason reason) {
        return new Step.Apply(new Command.DecideAbort(ID, reason, "why", List.of(branch("1", null))));
    }
}
