package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;
import static dev.concordat.coordinator.transaction.TransactionFixtures.ID;
import static dev.concordat.coordinator.transaction.TransactionFixtures.abort;
import static dev.concordat.coordinator.transaction.TransactionFixtures.begin;
import static dev.concordat.coordinator.transaction.TransactionFixtures.commit;
import static dev.concordat.coordinator.transaction.TransactionFixtures.enlist;
import static dev.concordat.coordinator.transaction.TransactionFixtures.prepared;
import static dev.concordat.coordinator.transaction.TransactionFixtures.readOnly;
import static dev.concordat.coordinator.transaction.TransactionFixtures.unvoted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class EnlistmentRulesTest {

    @Nested
    class Beginning {

        @Test
        void beginSetsADeadlineInLogTime() {
            assertThat(((Active) TestReplica.after(begin()).transaction()).deadline())
                    .isEqualTo(TransactionFixtures.START.plus(TransactionFixtures.TIMEOUT));
        }

        @Test
        void boundsTheDeadlineByMaxLifetime() {
            TestReplica replica = TestReplica.after(new Command.Begin(ID, null, Duration.ofDays(1), null));

            assertThat(((Active) replica.transaction()).deadline())
                    .isEqualTo(TransactionFixtures.START.plus(Policy.DEFAULT.maxLifetime()));
        }

        @Test
        void beginIsIdempotentAndKeepsTheFirstDeadline() {
            TestReplica replica = TestReplica.after(begin());

            assertThat(replica.apply(new Command.Begin(ID, "other", Duration.ofMinutes(9), null)))
                    .isEqualTo(new Reply.Accepted(replica.transaction(), false));
            assertThat(((Active) replica.transaction()).deadline())
                    .isEqualTo(TransactionFixtures.START.plus(TransactionFixtures.TIMEOUT));
        }

        @Test
        void beginOfADecidedTransactionIsRejected() {
            assertThat(TestReplica.after(abort()).reject(begin())).isInstanceOf(Rejection.AlreadyDecided.class);
            assertThat(TestReplica.after(commit(prepared("1"))).reject(begin()))
                    .isInstanceOf(Rejection.AlreadyDecided.class);
        }

        @Test
        void activeTransactionRequiresADeadline() {
            assertThatThrownBy(() -> new Active(Header.withoutBegin(ID, null), Branches.NONE, Timeline.EMPTY, null))
                    .hasMessageContaining("I8");
        }
    }

    @Nested
    class Adding {

        @Test
        void enlistSendsNothing() {
            TestReplica replica = TestReplica.after(begin(), enlist(prepared("1")));

            assertThat(replica.effects()).isEmpty();
            assertThat(outstandingIn(replica.state())).isEmpty();
        }

        @Test
        void enlistIsIdempotent() {
            TestReplica replica = TestReplica.after(begin(), enlist(prepared("1")));

            assertThat(replica.apply(enlist(prepared("1"))))
                    .isEqualTo(new Reply.Accepted(replica.transaction(), false));
        }

        @Test
        void voteMayBeAddedLaterAndIsThenFinal() {
            TestReplica replica = TestReplica.after(begin(), enlist(unvoted("1")), enlist(prepared("1")));
            assertThat(replica.branch("1").state()).isEqualTo(BranchState.PREPARED);

            assertThat(replica.apply(enlist(unvoted("1")))).isEqualTo(new Reply.Accepted(replica.transaction(), false));
            assertThat(replica.reject(enlist(readOnly("1"))))
                    .isEqualTo(new Rejection.BranchConflict(ID, new BranchId("1")));
        }

        @Test
        void anotherParticipantOrCallbackUnderTheSameNameIsAConflict() {
            TestReplica replica = TestReplica.after(begin(), enlist(prepared("1")));
            BranchId name = new BranchId("1");
            Rejection conflict = new Rejection.BranchConflict(ID, name);

            assertThat(replica.reject(enlist(new BranchSpec(name, new ParticipantName("other"), null, null))))
                    .isEqualTo(conflict);
            assertThat(replica.reject(
                            enlist(new BranchSpec(name, new ParticipantName("bank-1"), "http://localhost:1", null))))
                    .isEqualTo(conflict);
        }

        @Test
        void changingAddingOrOmittingABranchsInstanceIsAConflict() {
            TestReplica held = TestReplica.after(begin(), enlist(heldBy("i-7", null)));
            TestReplica anybodys = TestReplica.after(begin(), enlist(unvoted("1")));
            Rejection conflict = new Rejection.BranchConflict(ID, new BranchId("1"));

            assertThat(held.reject(enlist(heldBy("i-8", null)))).isEqualTo(conflict);
            assertThat(held.reject(enlist(unvoted("1")))).isEqualTo(conflict);
            assertThat(anybodys.reject(enlist(heldBy("i-7", null)))).isEqualTo(conflict);
        }

        @Test
        void heldBranchMayGetItsVoteLater() {
            TestReplica replica =
                    TestReplica.after(begin(), enlist(heldBy("i-7", null)), enlist(heldBy("i-7", Vote.PREPARED)));

            assertThat(replica.branch("1").state()).isEqualTo(BranchState.PREPARED);
            assertThat(replica.branch("1").instance()).isEqualTo("i-7");
        }

        @Test
        void heldBranchCannotHaveACallbackUrl() {
            assertThatThrownBy(() -> new BranchSpec(
                            new BranchId("1"), new ParticipantName("bank-1"), "http://localhost:1", null, "i-7", false))
                    .hasMessageContaining("I16");
        }

        private static BranchSpec heldBy(String instance, @Nullable Vote vote) {
            return new BranchSpec(new BranchId("1"), new ParticipantName("bank-1"), null, vote, instance, false);
        }

        @Test
        void enlistInADecidedTransactionIsRejectedEvenForAKnownBranch() {
            TestReplica committing = TestReplica.after(commit(prepared("1")));
            TestReplica aborted = TestReplica.after(abort());

            assertThat(committing.reject(enlist(prepared("1"))))
                    .isEqualTo(new Rejection.AlreadyDecided((Decided) committing.transaction()));
            assertThat(aborted.reject(enlist(prepared("1")))).isInstanceOf(Rejection.AlreadyDecided.class);
        }

        @Test
        void enlistInAnUnknownTransactionIsRejected() {
            assertThat(new TestReplica().reject(enlist(prepared("1")))).isEqualTo(new Rejection.TransactionUnknown(ID));
        }

        @Test
        void stopsAtSixtyFourBranchesButRepetitionsAndVotesStillPass() {
            TestReplica replica = TestReplica.after(begin());
            for (int i = 1; i <= Limits.MAX_BRANCHES; i++) {
                replica.apply(enlist(unvoted(Integer.toString(i))));
            }

            assertThat(replica.reject(enlist(prepared("65")))).isEqualTo(new Rejection.TooManyBranches(ID));
            assertThat(replica.apply(enlist(unvoted("64")))).isInstanceOf(Reply.Accepted.class);
            assertThat(replica.apply(enlist(prepared("64")))).isInstanceOf(Reply.Accepted.class);
        }

        @Test
        void twoBranchesCannotShareAName() {
            Branch one = Branch.enlisted(prepared("1"));

            assertThatThrownBy(() -> new Branches(List.of(one, one))).hasMessageContaining("I9");
        }
    }
}
