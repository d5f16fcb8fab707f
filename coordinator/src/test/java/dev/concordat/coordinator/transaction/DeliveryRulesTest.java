package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;
import static dev.concordat.coordinator.transaction.TransactionFixtures.ID;
import static dev.concordat.coordinator.transaction.TransactionFixtures.abort;
import static dev.concordat.coordinator.transaction.TransactionFixtures.acknowledge;
import static dev.concordat.coordinator.transaction.TransactionFixtures.begin;
import static dev.concordat.coordinator.transaction.TransactionFixtures.commit;
import static dev.concordat.coordinator.transaction.TransactionFixtures.failure;
import static dev.concordat.coordinator.transaction.TransactionFixtures.hazard;
import static dev.concordat.coordinator.transaction.TransactionFixtures.prepared;
import static dev.concordat.coordinator.transaction.TransactionFixtures.readOnly;
import static dev.concordat.coordinator.transaction.TransactionFixtures.resolve;
import static dev.concordat.coordinator.transaction.TransactionFixtures.retry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.BranchId;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class DeliveryRulesTest {

    @Nested
    class WhenCommitting {

        @Test
        void completesWithTheLastAcknowledgementAndNotBefore() {
            TestReplica replica = TestReplica.after(commit(prepared("1"), prepared("2")), acknowledge("1"));
            assertThat(replica.transaction()).isInstanceOf(Committing.class);
            assertThat(replica.effects()).isEmpty();

            replica.apply(acknowledge("2"));

            assertThat(replica.transaction()).isInstanceOf(Committed.class);
            assertThat(replica.effects()).containsExactly(new Effect.Completed((Finished) replica.transaction()));
        }

        @Test
        void aRepeatedAcknowledgementChangesNothing() {
            TestReplica replica = TestReplica.after(commit(prepared("1"), prepared("2")), acknowledge("1"));

            assertThat(replica.apply(acknowledge("1"))).isEqualTo(new Reply.Accepted(replica.transaction(), false));
        }

        @Test
        void anAcknowledgementOfABranchOutsideTheDecisionIsRejected() {
            assertThat(TestReplica.after(commit(prepared("1"))).reject(acknowledge("2")))
                    .isEqualTo(new Rejection.BranchUnknown(ID, new BranchId("2")));
        }

        @Test
        void aFailureIsRememberedUntilTheBranchAcknowledges() {
            TestReplica replica = TestReplica.after(commit(prepared("1"), prepared("2")), failure("1"));

            assertThat(replica.branch("1").delivery())
                    .isEqualTo(new DeliveryRecord(1, "connection refused", TransactionFixtures.START, null));

            replica.apply(acknowledge("1"));

            assertThat(replica.branch("1").delivery())
                    .isEqualTo(new DeliveryRecord(2, null, null, TransactionFixtures.START));
        }

        @Test
        void aHazardIsNotDeliveredAnyMoreButKeepsTheTransactionOpen() {
            TestReplica replica = TestReplica.after(commit(prepared("1")), hazard("1"));

            assertThat(replica.branch("1").state()).isEqualTo(BranchState.HAZARD);
            assertThat(replica.transaction()).isInstanceOf(Committing.class);
            assertThat(outstandingIn(replica.state())).isEmpty();
        }

        @Test
        void aFailureReportedLateDoesNotHideTheHazard() {
            TestReplica replica = TestReplica.after(commit(prepared("1")), hazard("1"), failure("1"));

            assertThat(replica.branch("1").state()).isEqualTo(BranchState.HAZARD);
            assertThat(replica.branch("1").delivery().lastError()).isEqualTo("no fence row");
        }

        @Test
        void retryRedeliversHazardsAndAnAcknowledgementThenFinishesThem() {
            TestReplica replica =
                    TestReplica.after(commit(prepared("1"), prepared("2")), acknowledge("2"), hazard("1"));
            replica.apply(retry());
            assertThat(replica.effects())
                    .contains(
                            new Effect.DeliverNow(outstandingIn(replica.state()).getFirst()))
                    .hasSize(2)
                    .hasAtLeastOneElementOfType(Effect.OperatorActed.class);

            replica.apply(acknowledge("1"));

            assertThat(replica.transaction()).isInstanceOf(Committed.class);
        }

        @Test
        void retryResetsTheBackOffOfOpenBranchesOnly() {
            TestReplica replica = TestReplica.after(
                    commit(prepared("1"), prepared("2"), readOnly("3")), acknowledge("2"), failure("1"));
            replica.apply(retry());

            assertThat(replica.branch("1").delivery().nextAttemptAt()).isNull();
            assertThat(replica.effects())
                    .filteredOn(Effect.DeliverNow.class::isInstance)
                    .hasSize(1);
        }

        @Test
        void repeatedRetriesKeepTheTimelineBounded() {
            TestReplica replica = TestReplica.after(commit(prepared("1")));
            for (int i = 0; i < 1_000; i++) {
                replica.apply(retry());
                replica.apply(hazard("1"));
            }
            replica.apply(acknowledge("1"));

            assertThat(replica.transaction().timeline().events())
                    .hasSizeLessThanOrEqualTo(Timeline.MAX_REPEATABLE_SIZE + 2)
                    .last()
                    .extracting(TransactionEvent::kind)
                    .isEqualTo(TransactionEvent.Kind.COMPLETED);
        }

        @Test
        void resolveFinishesAnOpenBranchAndRecordsTheOperator() {
            TestReplica replica = TestReplica.after(commit(prepared("1")), hazard("1"), resolve("1"));

            assertThat(replica.branch("1").state()).isEqualTo(BranchState.RESOLVED);
            assertThat(replica.branch("1").resolution()).isEqualTo(TransactionFixtures.FOUND_COMMITTED);
            assertThat(replica.transaction()).isInstanceOf(Committed.class);
            assertThat(((Decided) replica.transaction()).branches().anyResolved())
                    .isTrue();
        }

        @Test
        void resolveTwiceTheSameWayIsIdempotentAndTheOtherWayIsRejected() {
            TestReplica replica = TestReplica.after(commit(prepared("1")), resolve("1"));
            Resolution other = new Resolution(Resolution.VerifiedOutcome.ABORTED, "it is not there", "bob");

            assertThat(replica.apply(resolve("1"))).isEqualTo(new Reply.Accepted(replica.transaction(), false));
            assertThat(replica.reject(new Command.Resolve(ID, new BranchId("1"), other)))
                    .isEqualTo(new Rejection.NotResolvable(ID, new BranchId("1")));
        }

        @Test
        void branchThatFinishedNormallyCannotBeResolved() {
            TestReplica replica =
                    TestReplica.after(commit(prepared("1"), prepared("2"), readOnly("3")), acknowledge("1"));

            assertThat(replica.reject(resolve("1"))).isEqualTo(new Rejection.NotResolvable(ID, new BranchId("1")));
            assertThat(replica.reject(resolve("3"))).isEqualTo(new Rejection.NotResolvable(ID, new BranchId("3")));
            assertThat(replica.reject(resolve("4"))).isEqualTo(new Rejection.BranchUnknown(ID, new BranchId("4")));
        }

        @Test
        void aLateAcknowledgementDoesNotUndoAResolution() {
            TestReplica replica =
                    TestReplica.after(commit(prepared("1"), prepared("2")), resolve("1"), acknowledge("1"));

            assertThat(replica.branch("1").state()).isEqualTo(BranchState.RESOLVED);
        }
    }

    @Nested
    class WhenAborting {

        @Test
        void completesWithTheLastAcknowledgement() {
            TestReplica replica = TestReplica.after(abort(prepared("1")), acknowledge("1"));

            assertThat(replica.branch("1").state()).isEqualTo(BranchState.ABORTED);
            assertThat(replica.transaction()).isInstanceOf(Aborted.class);
        }

        @Test
        void abortCannotHaveAHazard() {
            TestReplica replica = TestReplica.after(abort(prepared("1")));

            assertThat(replica.apply(hazard("1"))).isEqualTo(new Reply.Accepted(replica.transaction(), false));
            assertThat(replica.branch("1").state()).isEqualTo(BranchState.PREPARED);
        }
    }

    @Nested
    class WhenActive {

        @Test
        void hasNothingToAcknowledgeNorToResolve() {
            TestReplica replica = TestReplica.after(begin(), TransactionFixtures.enlist(prepared("1")));

            assertThat(replica.reject(acknowledge("1"))).isInstanceOf(Rejection.BranchUnknown.class);
            assertThat(replica.reject(resolve("1"))).isInstanceOf(Rejection.NotResolvable.class);
            assertThat(outstandingIn(replica.state())).isEmpty();
        }
    }

    @Nested
    class Records {

        @Test
        void truncatesErrorsWithoutSplittingACharacter() {
            String emoji = "x".repeat(DeliveryRecord.MAX_ERROR_LENGTH - 1) + "\uD83D\uDE00";

            assertThat(DeliveryRecord.NONE.failed(emoji, LogTime.ZERO).lastError())
                    .isEqualTo("x".repeat(DeliveryRecord.MAX_ERROR_LENGTH - 1));
            assertThat(DeliveryRecord.NONE
                            .failed("y".repeat(1_000), LogTime.ZERO)
                            .lastError())
                    .hasSize(DeliveryRecord.MAX_ERROR_LENGTH);
        }

        @Test
        void theCountOfAttemptsDoesNotOverflow() {
            DeliveryRecord max = new DeliveryRecord(Integer.MAX_VALUE, null, null, null);

            assertThat(max.failed("again", LogTime.ZERO).attempts()).isEqualTo(Integer.MAX_VALUE);
        }
    }
}
