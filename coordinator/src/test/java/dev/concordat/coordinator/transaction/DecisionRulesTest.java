package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;
import static dev.concordat.coordinator.transaction.TransactionFixtures.ID;
import static dev.concordat.coordinator.transaction.TransactionFixtures.abort;
import static dev.concordat.coordinator.transaction.TransactionFixtures.acknowledge;
import static dev.concordat.coordinator.transaction.TransactionFixtures.begin;
import static dev.concordat.coordinator.transaction.TransactionFixtures.commit;
import static dev.concordat.coordinator.transaction.TransactionFixtures.enlist;
import static dev.concordat.coordinator.transaction.TransactionFixtures.expire;
import static dev.concordat.coordinator.transaction.TransactionFixtures.manyPrepared;
import static dev.concordat.coordinator.transaction.TransactionFixtures.prepared;
import static dev.concordat.coordinator.transaction.TransactionFixtures.readOnly;
import static dev.concordat.coordinator.transaction.TransactionFixtures.refused;
import static dev.concordat.coordinator.transaction.TransactionFixtures.unvoted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class DecisionRulesTest {

    @Test
    void traceOfTheDecidingRequestIsDeliveredToEveryBranch() {
        TraceParent first = new TraceParent(1, 1, 1, (byte) 1);
        TraceParent later = new TraceParent(2, 2, 2, (byte) 1);
        for (TestReplica replica : List.of(new TestReplica(), TestReplica.after(begin()))) {
            replica.apply(new Command.DecideCommit(ID, List.of(prepared("1")), null, null, first));
            replica.apply(new Command.DecideCommit(ID, List.of(prepared("1")), null, null, later));

            assertThat(outstandingIn(replica.state()))
                    .extracting(Delivery::trace)
                    .containsExactly(first);
        }
        for (TestReplica replica : List.of(new TestReplica(), TestReplica.after(begin()))) {
            replica.apply(new Command.DecideAbort(
                    ID, AbortReason.REQUESTED, null, List.of(prepared("1")), null, null, first));

            assertThat(outstandingIn(replica.state()))
                    .extracting(Delivery::trace)
                    .containsExactly(first);
        }
    }

    @Nested
    class Unknown {

        @Test
        void commitWithABranchListDecidesAndDeliversToEveryPreparedBranch() {
            TestReplica replica = TestReplica.after(commit(prepared("1"), readOnly("2"), prepared("3")));

            assertThat(replica.transaction()).isInstanceOf(Committing.class);
            assertThat(replica.deliveries()).containsExactly("1:commit", "3:commit");
        }

        @Test
        void commitOfReadOnlyBranchesCompletesImmediately() {
            TestReplica replica = TestReplica.after(commit(readOnly("1")));

            assertThat(replica.transaction()).isInstanceOf(Committed.class);
            assertThat(replica.effects()).hasOnlyElementsOfType(Effect.Completed.class);
        }

        @Test
        void commitWithoutBranchesIsRejectedAsUnknown() {
            assertThat(new TestReplica().reject(commit())).isEqualTo(new Rejection.TransactionUnknown(ID));
        }

        @Test
        void commitWithMissingVotesIsRejectedAndListsTheirBranches() {
            TestReplica replica = new TestReplica();

            assertThat(replica.reject(commit(prepared("1"), unvoted("2"))))
                    .isEqualTo(new Rejection.VotesMissing(ID, List.of(Branch.enlisted(unvoted("2"))), Map.of()));
            assertThat(replica.state().find(ID)).isNull();
        }

        @Test
        void equalBranchesInTheListCountOnce() {
            TestReplica replica = TestReplica.after(commit(prepared("1"), prepared("1")));

            assertThat(replica.transaction().branches().all()).hasSize(1);
            assertThat(replica.deliveries()).containsExactly("1:commit");
        }

        @Test
        void differentContentUnderOneNameIsAConflictInCommitAndInAbort() {
            Rejection conflict = new Rejection.BranchConflict(ID, new BranchId("1"));

            assertThat(new TestReplica().reject(commit(prepared("1"), readOnly("1"))))
                    .isEqualTo(conflict);
            assertThat(new TestReplica().reject(abort(prepared("1"), unvoted("1"))))
                    .isEqualTo(conflict);
        }

        @Test
        void sixtyFourBranchesAreDecidedAndOneMoreIsTooMany() {
            assertThat(TestReplica.after(commit(manyPrepared(Limits.MAX_BRANCHES)))
                            .deliveries())
                    .hasSize(Limits.MAX_BRANCHES);
            assertThat(new TestReplica().reject(commit(manyPrepared(Limits.MAX_BRANCHES + 1))))
                    .isEqualTo(new Rejection.TooManyBranches(ID));
            assertThat(new TestReplica().reject(abort(manyPrepared(Limits.MAX_BRANCHES + 1))))
                    .isEqualTo(new Rejection.TooManyBranches(ID));
        }

        @Test
        void abortIsDurableAndIsReturnedToALaterCommit() {
            TestReplica replica = TestReplica.after(abort());

            assertThat(replica.apply(commit(prepared("1"))))
                    .isEqualTo(new Reply.Accepted(replica.transaction(), false));
            assertThat(replica.transaction()).isInstanceOf(Aborted.class);
            assertThat(replica.deliveries()).isEmpty();
        }

        @Test
        void abortIsDeliveredToEveryListedBranchThatCouldBePrepared() {
            TestReplica replica = TestReplica.after(abort(prepared("1"), unvoted("2"), readOnly("3"), refused("4")));

            assertThat(replica.deliveries()).containsExactly("1:abort", "2:abort");
        }

        @Test
        void anIdentifierAheadOfLogTimeByMoreThanTheLimitIsRejected() {
            TransactionId edge = TransactionFixtures.id(
                    TransactionFixtures.START.plus(Limits.MAX_AHEAD).millis(), 1);
            TransactionId beyond = TransactionFixtures.id(
                    TransactionFixtures.START.plus(Limits.MAX_AHEAD).millis() + 1, 1);
            List<BranchSpec> list = List.of(prepared("1"));

            assertThat(new TestReplica().apply(new Command.DecideCommit(edge, list)))
                    .isInstanceOf(Reply.Accepted.class);
            assertThat(new TestReplica().reject(new Command.DecideCommit(beyond, list)))
                    .isEqualTo(new Rejection.IdFromTheFuture(beyond));
        }

        @Test
        void aRefusedBranchCannotEvenBeProposedForCommit() {
            assertThatThrownBy(() -> commit(refused("1"))).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Nested
    class WhenActive {

        @Test
        void commitMergesEnlistedAndListedBranches() {
            TestReplica replica = TestReplica.after(begin(), enlist(prepared("1")), commit(prepared("2")));

            assertThat(replica.deliveries()).containsExactly("1:commit", "2:commit");
        }

        @Test
        void aBranchEnlistedMeanwhileWithoutVoteMakesTheCommitARejection() {
            TestReplica replica = TestReplica.after(begin(), enlist(prepared("1")), enlist(unvoted("2")));

            assertThat(replica.reject(commit(prepared("1")))).isInstanceOf(Rejection.VotesMissing.class);
            assertThat(replica.transaction()).isInstanceOf(Active.class);
            assertThat(replica.apply(commit(prepared("1"), prepared("2")))).isInstanceOf(Reply.Accepted.class);
            assertThat(replica.deliveries()).containsExactly("1:commit", "2:commit");
        }

        @Test
        void commitAbortsWhenABranchHasRefused() {
            TestReplica replica = TestReplica.after(begin(), enlist(refused("1")), enlist(prepared("2")), commit());

            assertThat(((Aborting) replica.transaction()).reason()).isEqualTo(AbortReason.VOTE_REFUSED);
            assertThat(replica.deliveries()).containsExactly("2:abort");
        }

        @Test
        void commitAtTheDeadlineBecomesAnAbortThatIncludesItsListedBranches() {
            TestReplica replica =
                    TestReplica.after(begin(), enlist(prepared("1"))).advance(TransactionFixtures.TIMEOUT);
            replica.apply(commit(prepared("2")));

            assertThat(((Aborting) replica.transaction()).reason()).isEqualTo(AbortReason.DEADLINE_PASSED);
            assertThat(replica.deliveries()).containsExactly("1:abort", "2:abort");
        }

        @Test
        void lateCommitAbortsEvenIfItNamesTooManyBranchesOrContradictsThem() {
            TestReplica tooMany =
                    TestReplica.after(begin(), enlist(prepared("a"))).advance(TransactionFixtures.TIMEOUT);
            tooMany.apply(commit(manyPrepared(Limits.MAX_BRANCHES)));
            TestReplica conflict =
                    TestReplica.after(begin(), enlist(prepared("a"))).advance(TransactionFixtures.TIMEOUT);
            conflict.apply(commit(readOnly("a")));

            assertThat(tooMany.deliveries()).containsExactly("a:abort");
            assertThat(conflict.deliveries()).containsExactly("a:abort");
        }

        @Test
        void commitJustBeforeTheDeadlineSucceeds() {
            TestReplica replica = TestReplica.after(begin(), enlist(prepared("1")));
            replica.advance(TransactionFixtures.TIMEOUT.minus(Duration.ofMillis(1)))
                    .apply(commit());

            assertThat(replica.transaction()).isInstanceOf(Committing.class);
        }

        @Test
        void expiryAbortsOnlyOnceTheDeadlineHasPassedByLogTime() {
            TestReplica replica = TestReplica.after(begin(), enlist(prepared("1")), expire());
            assertThat(replica.transaction()).isInstanceOf(Active.class);

            replica.advance(TransactionFixtures.TIMEOUT).apply(expire());

            assertThat(replica.deliveries()).containsExactly("1:abort");
        }

        @Test
        void aClockThatJumpsBackDoesNotReviveAPassedDeadline() {
            TestReplica replica =
                    TestReplica.after(begin(), enlist(prepared("1"))).advance(TransactionFixtures.TIMEOUT);
            replica.setClock(LogTime.ZERO);
            replica.apply(commit());

            assertThat(replica.transaction()).isInstanceOf(Aborting.class);
        }

        @Test
        void listedBranchesThatContradictEnlistedOnesAreAConflict() {
            TestReplica replica = TestReplica.after(begin(), enlist(prepared("1")));
            Rejection conflict = new Rejection.BranchConflict(ID, new BranchId("1"));

            assertThat(replica.reject(commit(readOnly("1")))).isEqualTo(conflict);
            assertThat(replica.reject(abort(readOnly("1")))).isEqualTo(conflict);
        }
    }

    @Nested
    class WhenCommitted {

        @Test
        void abortIsRejectedBecauseTheFirstDecisionWins() {
            TestReplica replica = TestReplica.after(commit(prepared("1")));

            assertThat(replica.reject(abort()))
                    .isEqualTo(new Rejection.AlreadyCommitted((Decided) replica.transaction()));
            replica.apply(acknowledge("1"));
            assertThat(replica.reject(abort()))
                    .isEqualTo(new Rejection.AlreadyCommitted((Decided) replica.transaction()));
        }

        @Test
        void repeatedCommitReturnsTheSameReplyAndDeliversNothingTwice() {
            TestReplica replica = TestReplica.after(commit(prepared("1"), readOnly("2")));
            Reply repeated = new Reply.Accepted(replica.transaction(), false);

            assertThat(replica.apply(commit(prepared("1"), readOnly("2")))).isEqualTo(repeated);
            assertThat(replica.apply(commit(unvoted("1")))).isEqualTo(repeated);
            assertThat(replica.apply(commit())).isEqualTo(repeated);
            assertThat(replica.effects()).isEmpty();
        }

        @Test
        void repeatedCommitWithAnotherBranchIsAConflict() {
            TestReplica replica = TestReplica.after(commit(prepared("1")));

            assertThat(replica.reject(commit(prepared("1"), prepared("2"))))
                    .isEqualTo(new Rejection.BranchConflict(ID, new BranchId("2")));
            assertThat(replica.reject(commit(readOnly("1"))))
                    .isEqualTo(new Rejection.BranchConflict(ID, new BranchId("1")));
        }
    }

    @Nested
    class WhenAborted {

        @Test
        void commitReturnsTheAbortRegardlessOfItsBranches() {
            TestReplica replica = TestReplica.after(abort(prepared("1")));

            assertThat(replica.apply(commit(prepared("9"))))
                    .isEqualTo(new Reply.Accepted(replica.transaction(), false));
            assertThat(replica.transaction().branches().find(new BranchId("9"))).isNull();
        }

        @Test
        void keepsTheFirstAbortReason() {
            TestReplica replica =
                    TestReplica.after(begin(), enlist(prepared("1"))).advance(TransactionFixtures.TIMEOUT);
            replica.apply(expire());
            replica.apply(abort());

            assertThat(((Aborting) replica.transaction()).reason()).isEqualTo(AbortReason.DEADLINE_PASSED);
        }
    }
}
