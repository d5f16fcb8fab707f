package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.TransactionFixtures.ID;
import static dev.concordat.coordinator.transaction.TransactionFixtures.abort;
import static dev.concordat.coordinator.transaction.TransactionFixtures.acknowledge;
import static dev.concordat.coordinator.transaction.TransactionFixtures.begin;
import static dev.concordat.coordinator.transaction.TransactionFixtures.commit;
import static dev.concordat.coordinator.transaction.TransactionFixtures.enlist;
import static dev.concordat.coordinator.transaction.TransactionFixtures.inquireExpired;
import static dev.concordat.coordinator.transaction.TransactionFixtures.prepared;
import static dev.concordat.coordinator.transaction.TransactionFixtures.readOnly;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class InquiryRulesTest {

    private static final BranchId ONE = new BranchId("1");
    private static final BranchId NINE = new BranchId("9");

    @Nested
    class Unknown {

        @Test
        void isPendingWhileTheBranchHasNotExpired() {
            assertThat(new TestReplica().advance(Duration.ZERO).state().outcomeOf(ID, ONE, null))
                    .isEqualTo(Outcome.PENDING);
        }

        @Test
        void expiredBranchAbortsTheTransactionDurablyBeforeTheReply() {
            TestReplica replica = new TestReplica();

            assertThat(replica.apply(inquireExpired("1"))).isEqualTo(new Reply.InquiryOutcome(Outcome.ABORT));
            assertThat(((Aborted) replica.transaction()).reason()).isEqualTo(AbortReason.IN_DOUBT_INQUIRY);
            assertThat(replica.apply(commit(prepared("1"))))
                    .isEqualTo(new Reply.Accepted(replica.transaction(), false));
        }

        @Test
        void tooOldIdentifierReturnsAbortWithoutAnEntry() {
            TestReplica replica =
                    new TestReplica().advance(Policy.DEFAULT.maxLifetime().plusMillis(1));

            assertThat(replica.state().outcomeOf(ID, ONE, null)).isEqualTo(Outcome.ABORT);
            assertThat(replica.apply(inquireExpired("1"))).isEqualTo(new Reply.InquiryOutcome(Outcome.ABORT));
            assertThat(replica.state().find(ID)).isNull();
        }

        @Test
        void anIdentifierFromTheFutureIsRejectedAndNotStored() {
            TransactionId ahead = TransactionFixtures.id(
                    TransactionFixtures.START.plus(Limits.MAX_AHEAD).millis() + 1, 1);
            TestReplica replica = new TestReplica();

            assertThat(replica.reject(new Command.InquireExpired(ahead, ONE)))
                    .isEqualTo(new Rejection.IdFromTheFuture(ahead));
            assertThat(replica.state().find(ahead)).isNull();
        }
    }

    @Nested
    class WhenActive {

        @Test
        void isPendingHoweverLongTheBranchHasWaited() {
            TestReplica replica =
                    TestReplica.after(begin(), enlist(prepared("1"))).advance(Policy.DEFAULT.maxLifetime());

            assertThat(replica.apply(inquireExpired("1"))).isEqualTo(new Reply.InquiryOutcome(Outcome.PENDING));
            assertThat(replica.state().outcomeOf(ID, ONE, null)).isEqualTo(Outcome.PENDING);
            assertThat(replica.transaction()).isInstanceOf(Active.class);
        }
    }

    @Nested
    class WhenDecided {

        @Test
        void returnsCommitForItsBranchesAndAbortForAnyOther() {
            TestReplica replica = TestReplica.after(commit(prepared("1"), prepared("2")), acknowledge("2"));

            assertThat(replica.apply(inquireExpired("1"))).isEqualTo(new Reply.InquiryOutcome(Outcome.COMMIT));
            assertThat(replica.apply(inquireExpired("9"))).isEqualTo(new Reply.InquiryOutcome(Outcome.ABORT));
            assertThat(replica.state().outcomeOf(ID, ONE, null)).isEqualTo(Outcome.COMMIT);
            assertThat(replica.state().outcomeOf(ID, NINE, null)).isEqualTo(Outcome.ABORT);
        }

        @Test
        void returnsAbortForAnotherParticipantsDuplicateOfACommittedBranch() {
            TestReplica replica = TestReplica.after(commit(prepared("1")));

            assertThat(replica.state().outcomeOf(ID, ONE, new ParticipantName("bank-1")))
                    .isEqualTo(Outcome.COMMIT);
            assertThat(replica.state().outcomeOf(ID, ONE, new ParticipantName("ledger")))
                    .isEqualTo(Outcome.ABORT);
        }

        @Test
        void returnsAbortForAWritingDuplicateOfAReadOnlyBranch() {
            TestReplica replica = TestReplica.after(commit(readOnly("1"), prepared("2")));

            assertThat(replica.state().outcomeOf(ID, ONE, null)).isEqualTo(Outcome.ABORT);
            assertThat(replica.apply(inquireExpired("1"))).isEqualTo(new Reply.InquiryOutcome(Outcome.ABORT));
        }

        @Test
        void returnsCommitForAnOutcomeMarkerAlthoughItIsListedAsReadOnly() {
            BranchId marker = new BranchId("1.00k3f");
            BranchSpec listed = new BranchSpec(marker, new ParticipantName("bank-1"), null, Vote.READ_ONLY);
            TestReplica replica = TestReplica.after(commit(listed, prepared("2")));

            assertThat(replica.state().outcomeOf(ID, marker, null)).isEqualTo(Outcome.COMMIT);
        }

        @Test
        void returnsAbortForEveryBranchOfAnAbortedTransaction() {
            TestReplica replica = TestReplica.after(abort(prepared("1")));

            assertThat(replica.apply(inquireExpired("1"))).isEqualTo(new Reply.InquiryOutcome(Outcome.ABORT));
            assertThat(replica.state().outcomeOf(ID, NINE, null)).isEqualTo(Outcome.ABORT);
        }

        @Test
        void returnsTheDecisionEvenForABranchResolvedOtherwise() {
            Resolution gone = new Resolution(Resolution.VerifiedOutcome.ABORTED, "it is not there", "bob");
            TestReplica replica = TestReplica.after(commit(prepared("1")), new Command.Resolve(ID, ONE, gone));

            assertThat(replica.state().outcomeOf(ID, ONE, null)).isEqualTo(Outcome.COMMIT);
        }
    }
}
