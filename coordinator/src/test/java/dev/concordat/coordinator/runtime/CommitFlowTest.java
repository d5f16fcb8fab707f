package dev.concordat.coordinator.runtime;

import static dev.concordat.coordinator.runtime.RuntimeFixture.branch;
import static dev.concordat.coordinator.runtime.RuntimeFixture.decided;
import static dev.concordat.coordinator.runtime.RuntimeFixture.rejection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.FakeLog;
import dev.concordat.coordinator.transaction.Aborting;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Committed;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Status;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CommitFlowTest {

    private final RuntimeFixture fixture = new RuntimeFixture();
    private final TransactionId id = fixture.id();

    @Nested
    class WithAllVotesCarried {

        @Test
        void aCommitCostsOneEntryAndNoRound() {
            Reply reply = fixture.commit(id, branch("1", Vote.PREPARED), branch("2", Vote.PREPARED));

            assertThat(decided(reply).status()).isEqualTo(Status.COMMITTING);
            assertThat(fixture.log.entries()).isEqualTo(1);
            assertThat(fixture.voting.requests).isEmpty();
        }

        @Test
        void aListWithoutAnythingToCommitNeedsNoEntry() {
            Reply reply = fixture.commit(id, branch("1", Vote.READ_ONLY), branch("2", Vote.READ_ONLY));

            assertThat(decided(reply).status()).isEqualTo(Status.COMMITTED);
            assertThat(fixture.log.entries()).isZero();
        }

        @Test
        void aListWithoutAnythingToCommitNeedsAnEntryOnceTheTransactionWasAborted() {
            fixture.coordinator.abort(id, null, List.of(), Requester.UNIDENTIFIED);

            Reply reply = fixture.commit(id, branch("1", Vote.READ_ONLY));

            assertThat(decided(reply).decision()).isEqualTo(Decision.ABORT);
        }

        @Test
        void repeatedCommitReturnsTheSameReply() {
            Reply first = fixture.commit(id, branch("1", Vote.PREPARED));
            Reply second = fixture.commit(id, branch("1", Vote.PREPARED));

            assertThat(decided(second)).isEqualTo(decided(first));
        }
    }

    @Nested
    class WithVotesMissing {

        @Test
        void requestsOnlyTheMissingVotes() {
            Reply reply = fixture.commit(id, branch("1", Vote.PREPARED), branch("2", null));

            assertThat(decided(reply).decision()).isEqualTo(Decision.COMMIT);
            assertThat(fixture.voting.requests)
                    .singleElement()
                    .satisfies(requested -> assertThat(requested.branches()).containsExactly(new BranchId("2")));
            assertThat(fixture.log.entries()).isEqualTo(1);
        }

        @Test
        void requestsTheVoteOfAnEnlistedBranchToo() {
            TransactionId begun = begin(Duration.ofMinutes(1));
            fixture.coordinator.enlist(begun, branch("1", null), Requester.UNIDENTIFIED);

            Reply reply = fixture.commit(begun, branch("2", Vote.PREPARED));

            assertThat(decided(reply).branches().all()).hasSize(2);
            assertThat(decided(reply).decision()).isEqualTo(Decision.COMMIT);
        }

        @Test
        void branchEnlistedDuringTheRoundVotesInAnotherRound() {
            TransactionId begun = begin(Duration.ofMinutes(1));
            fixture.coordinator.enlist(begun, branch("1", null), Requester.UNIDENTIFIED);
            fixture.voting.during = () -> fixture.coordinator.enlist(begun, branch("2", null), Requester.UNIDENTIFIED);

            Reply reply = fixture.commit(begun);

            assertThat(fixture.voting.requests).hasSize(2);
            assertThat(fixture.voting.requests.get(1).branches()).containsExactly(new BranchId("2"));
            assertThat(decided(reply).branches().all()).hasSize(2);
        }

        @Test
        void refusalAbortsWithoutADeliveryToTheRefusingBranch() {
            TreeMap<BranchId, Vote> votes = new TreeMap<>();
            votes.put(new BranchId("2"), Vote.REFUSED);
            fixture.voting.next = new RoundResult.Failed(AbortReason.VOTE_REFUSED, "no", votes);

            Reply reply = fixture.commit(id, branch("1", Vote.PREPARED), branch("2", null));

            assertThat(decided(reply)).isInstanceOfSatisfying(Aborting.class, aborting -> {
                assertThat(aborting.reason()).isEqualTo(AbortReason.VOTE_REFUSED);
                assertThat(aborting.deliveries())
                        .singleElement()
                        .satisfies(delivery -> assertThat(delivery.branch()).isEqualTo(new BranchId("1")));
            });
        }

        @Test
        void failedRoundReturnsCommitIfAnotherRequestCommitted() {
            fixture.voting.next = new RoundResult.Failed(AbortReason.PARTICIPANT_UNREACHABLE, "gone", new TreeMap<>());
            fixture.voting.during = () -> fixture.commit(id, branch("1", Vote.PREPARED));

            Reply reply = fixture.commit(id, branch("1", null));

            assertThat(decided(reply).decision()).isEqualTo(Decision.COMMIT);
        }

        @Test
        void aRefusalAbortsEvenIfTheBranchWasEnlistedAsPreparedMeanwhile() {
            TransactionId begun = begin(Duration.ofMinutes(1));
            fixture.coordinator.enlist(begun, branch("1", null), Requester.UNIDENTIFIED);
            TreeMap<BranchId, Vote> votes = new TreeMap<>();
            votes.put(new BranchId("1"), Vote.REFUSED);
            fixture.voting.next = new RoundResult.Failed(AbortReason.VOTE_REFUSED, "no", votes);
            fixture.voting.during =
                    () -> fixture.coordinator.enlist(begun, branch("1", Vote.PREPARED), Requester.UNIDENTIFIED);

            assertThat(decided(fixture.commit(begun)).decision()).isEqualTo(Decision.ABORT);
        }

        @Test
        void deadlineLimitsTheRoundAndBecomesTheAbortReason() {
            TransactionId begun = begin(Duration.ofSeconds(2));
            fixture.coordinator.enlist(begun, branch("1", null), Requester.UNIDENTIFIED);
            fixture.voting.next = new RoundResult.Failed(AbortReason.PREPARE_TIMEOUT, "slow", new TreeMap<>());

            Reply reply = fixture.commit(begun);

            assertThat(fixture.voting.requests.getFirst().within()).isEqualTo(Duration.ofSeconds(2));
            assertThat(decided(reply))
                    .isInstanceOfSatisfying(
                            Aborting.class,
                            aborting -> assertThat(aborting.reason()).isEqualTo(AbortReason.DEADLINE_PASSED));
        }

        @Test
        void decidedTransactionGetsNoFurtherVotingRound() {
            fixture.commit(id, branch("1", null));

            Reply repeated = fixture.commit(id, branch("1", null));

            assertThat(decided(repeated).decision()).isEqualTo(Decision.COMMIT);
            assertThat(fixture.voting.requests).hasSize(1);
        }
    }

    @Nested
    class WithoutBranches {

        @Test
        void anUnknownTransactionStaysUnknown() {
            assertThat(rejection(fixture.commit(id))).isInstanceOf(Rejection.TransactionUnknown.class);
            assertThat(fixture.log.entries()).isZero();
        }

        @Test
        void forgottenTransactionIsReportedAsForgotten() {
            TransactionId old = fixture.idCreatedAt(RuntimeFixture.NOW.minus(Duration.ofHours(2)));

            assertThat(rejection(fixture.commit(old))).isInstanceOf(Rejection.OutcomeForgotten.class);
            assertThat(rejection(fixture.coordinator.find(old))).isInstanceOf(Rejection.OutcomeForgotten.class);
        }
    }

    @Nested
    class WhenTheLogFails {

        @Test
        void aLostEntryIsProposedAgain() {
            fixture.log.next(FakeLog.AppendOutcome.LOST_AND_INDETERMINATE);

            assertThat(decided(fixture.commit(id, branch("1", Vote.PREPARED))).decision())
                    .isEqualTo(Decision.COMMIT);
        }

        @Test
        void entryAppliedWithoutAReplyIsProposedAgainWithTheSameResult() {
            fixture.log.next(FakeLog.AppendOutcome.APPLIED_AND_INDETERMINATE);

            assertThat(decided(fixture.commit(id, branch("1", Vote.PREPARED))).decision())
                    .isEqualTo(Decision.COMMIT);
            assertThat(fixture.log.entries()).isEqualTo(2);
        }

        @Test
        void withoutALeaderNothingWasDecided() {
            fixture.log.stepDown();

            assertThatThrownBy(() -> fixture.commit(id, branch("1", Vote.PREPARED)))
                    .isInstanceOf(UnavailableException.class);
        }

        @Test
        void rejectionAfterAnIndeterminateAttemptIsIndeterminate() {
            fixture.log.next(FakeLog.AppendOutcome.LOST_AND_INDETERMINATE);
            LogAccess withShortTimeout = new LogAccess(fixture.log, oneLostThenRefused(), RuntimeFixture.SHORT);

            assertThatThrownBy(() -> withShortTimeout.apply(new Command.AdvanceTime()))
                    .isInstanceOf(IndeterminateException.class);
        }

        private Proposer oneLostThenRefused() {
            GroupCommit real = fixture.proposer;
            return command -> {
                var response = real.submit(command);
                fixture.log.stepDown();
                return response;
            };
        }
    }

    /**
     * Tests commits begun in a group. Slow steps are deferred to {@code end()}, so that other commits do not wait for
     * them.
     */
    @Nested
    class InAGroup {

        private PendingCall<Reply> begin(TransactionId of, BranchSpec... branches) {
            return fixture.coordinator.beginCommit(
                    new CommitSpec(of, List.of(branches), Duration.ofSeconds(5), Duration.ZERO),
                    Requester.UNIDENTIFIED);
        }

        @Test
        void commitWithAllVotesCompletesWithItsEntry() {
            PendingCall<Reply> begun = begin(id, branch("1", Vote.PREPARED));
            Reply soon = Objects.requireNonNull(begun.awaitFirstEntry());

            assertThat(decided(soon).status()).isEqualTo(Status.COMMITTING);
            assertThat(begun.await()).isSameAs(soon);
            assertThat(fixture.log.entries()).isEqualTo(1);
        }

        @Test
        void defersTheVotingRoundToEnd() {
            TransactionId silent = CommitFlowTest.this.begin(Duration.ofMinutes(1));
            fixture.coordinator.enlist(silent, branch("1", null), Requester.UNIDENTIFIED);
            PendingCall<Reply> begun = begin(silent, branch("2", Vote.PREPARED));

            assertThat(begun.awaitFirstEntry()).isNull();
            assertThat(fixture.voting.requests).isEmpty();
            assertThat(decided(begun.await()).decision()).isEqualTo(Decision.COMMIT);
        }

        @Test
        void defersTheStateReadToEnd() {
            PendingCall<Reply> begun = begin(id, branch("1", Vote.READ_ONLY));

            assertThat(begun.awaitFirstEntry()).isNull();
            assertThat(decided(begun.await()).status()).isEqualTo(Status.COMMITTED);
        }

        /** The first attempt may be in the log, and a rejection of the next attempt does not change that (R6). */
        @Test
        void indeterminateFirstEntryStaysIndeterminateInEnd() {
            fixture.log.next(FakeLog.AppendOutcome.LOST_AND_INDETERMINATE);
            PendingCall<Reply> begun = begin(id, branch("1", Vote.PREPARED));

            assertThat(begun.awaitFirstEntry()).isNull();
            fixture.log.stepDown();
            assertThatThrownBy(begun::await).isInstanceOf(IndeterminateException.class);
        }

        @Test
        void defersTheWaitForALeaderToEnd() {
            fixture.log.stepDown();
            PendingCall<Reply> begun = begin(id, branch("1", Vote.PREPARED));

            assertThat(begun.awaitFirstEntry()).isNull();
            assertThatThrownBy(begun::await).isInstanceOf(UnavailableException.class);
        }
    }

    @Test
    void awaitsAndReportsCompletion() {
        Reply decision = fixture.commit(id, branch("1", Vote.PREPARED));
        fixture.access.apply(new Command.Acknowledge(id, new BranchId("1")));

        Reply repeated = fixture.coordinator
                .beginCommit(
                        new CommitSpec(id, List.of(), Duration.ofSeconds(1), Duration.ofSeconds(5)),
                        Requester.UNIDENTIFIED)
                .await();

        assertThat(decided(decision).status()).isEqualTo(Status.COMMITTING);
        assertThat(decided(repeated)).isInstanceOf(Committed.class);
    }

    @Test
    @Timeout(20)
    void abortReturnsWithoutWaitingForDeliveries() {
        fixture.coordinator.abort(id, null, List.of(branch("1", Vote.PREPARED)), Requester.UNIDENTIFIED);

        Reply reply = fixture.coordinator
                .beginCommit(
                        new CommitSpec(id, List.of(), Duration.ofSeconds(1), Duration.ofMinutes(5)),
                        Requester.UNIDENTIFIED)
                .await();

        assertThat(decided(reply).status()).isEqualTo(Status.ABORTING);
    }

    private TransactionId begin(Duration timeout) {
        return fixture.coordinator.begin("test", timeout, Requester.UNIDENTIFIED) instanceof Reply.Accepted accepted
                ? accepted.transaction().id()
                : id;
    }
}
