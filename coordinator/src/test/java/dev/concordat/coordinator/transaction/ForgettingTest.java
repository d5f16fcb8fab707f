package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;
import static dev.concordat.coordinator.transaction.TransactionFixtures.ID;
import static dev.concordat.coordinator.transaction.TransactionFixtures.RETENTION;
import static dev.concordat.coordinator.transaction.TransactionFixtures.abort;
import static dev.concordat.coordinator.transaction.TransactionFixtures.acknowledge;
import static dev.concordat.coordinator.transaction.TransactionFixtures.begin;
import static dev.concordat.coordinator.transaction.TransactionFixtures.commit;
import static dev.concordat.coordinator.transaction.TransactionFixtures.enlist;
import static dev.concordat.coordinator.transaction.TransactionFixtures.hazard;
import static dev.concordat.coordinator.transaction.TransactionFixtures.inquireExpired;
import static dev.concordat.coordinator.transaction.TransactionFixtures.prepared;
import static dev.concordat.coordinator.transaction.TransactionFixtures.resolve;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class ForgettingTest {

    private static final Duration EVER = Duration.ofDays(3_650);
    private static final Duration TICK = Duration.ofMillis(1);

    @Nested
    class Remembered {

        @Test
        void anUnacknowledgedCommitIsRememberedForEver() {
            TestReplica replica = TestReplica.after(commit(prepared("1"), prepared("2")), acknowledge("1"));

            assertThat(replica.advance(EVER).transaction()).isInstanceOf(Committing.class);
            assertThat(outstandingIn(replica.state())).hasSize(1);
        }

        @Test
        void aHazardIsRememberedForEver() {
            assertThat(TestReplica.after(commit(prepared("1")), hazard("1"))
                            .advance(EVER)
                            .transaction())
                    .isInstanceOf(Committing.class);
        }

        @Test
        void aResolvedTransactionIsRememberedForEver() {
            assertThat(TestReplica.after(commit(prepared("1")), resolve("1"))
                            .advance(EVER)
                            .transaction())
                    .isInstanceOf(Committed.class);
            assertThat(TestReplica.after(abort(prepared("1")), resolve("1"))
                            .advance(EVER)
                            .transaction())
                    .isInstanceOf(Aborted.class);
        }

        @Test
        void anActiveTransactionIsRememberedUntilItIsDecided() {
            assertThat(TestReplica.after(begin(), enlist(prepared("1")))
                            .advance(EVER)
                            .transaction())
                    .isInstanceOf(Active.class);
        }

        @Test
        void finishedTransactionIsRememberedForTheRetentionAfterItsEnd() {
            TestReplica replica = TestReplica.after(commit(prepared("1"))).advance(Duration.ofDays(1));
            replica.apply(acknowledge("1"));

            assertThat(replica.advance(RETENTION).transaction()).isInstanceOf(Committed.class);
            assertThat(replica.advance(TICK).state().find(ID)).isNull();
            assertThat(replica.effects()).containsExactly(new Effect.Forgotten(ID));
        }
    }

    @Nested
    class Forgotten {

        @Test
        void everyCommandExceptAnInquiryReturnsNeitherCommitNorAbort() {
            TestReplica replica =
                    TestReplica.after(commit(prepared("1")), acknowledge("1")).advance(RETENTION.plus(TICK));
            Rejection forgotten = new Rejection.OutcomeForgotten(ID);

            assertThat(replica.reject(commit(prepared("1")))).isEqualTo(forgotten);
            assertThat(replica.reject(commit())).isEqualTo(forgotten);
            assertThat(replica.reject(abort())).isEqualTo(forgotten);
            assertThat(replica.reject(begin())).isEqualTo(forgotten);
            assertThat(replica.reject(enlist(prepared("1")))).isEqualTo(forgotten);
            assertThat(replica.reject(acknowledge("1"))).isEqualTo(forgotten);
            assertThat(replica.state().isForgotten(ID)).isTrue();
        }

        @Test
        void unacknowledgedAbortIsForgottenAndInquiriesStillReturnAbort() {
            TestReplica replica = TestReplica.after(abort(prepared("1"))).advance(RETENTION.plus(TICK));

            assertThat(replica.state().find(ID)).isNull();
            assertThat(outstandingIn(replica.state())).isEmpty();
            assertThat(replica.apply(inquireExpired("1"))).isEqualTo(new Reply.InquiryOutcome(Outcome.ABORT));
        }

        @Test
        void raisingTheLifetimeDoesNotReviveAForgottenTransaction() {
            TestReplica replica =
                    TestReplica.after(commit(prepared("1")), acknowledge("1")).advance(RETENTION.plus(TICK));
            replica.apply(new Command.AdoptPolicy(new Policy(Duration.ofDays(2), Duration.ofDays(2))));

            assertThat(replica.reject(abort())).isEqualTo(new Rejection.OutcomeForgotten(ID));
        }

        @Test
        void clockJumpingBackDoesNotReviveAForgottenTransaction() {
            TestReplica replica = TestReplica.after(abort()).advance(RETENTION.plus(TICK));
            replica.setClock(TransactionFixtures.START);

            assertThat(replica.reject(commit(prepared("1")))).isEqualTo(new Rejection.OutcomeForgotten(ID));
        }

        @Test
        void loweringThePolicyKeepsTransactionsThatCouldBeDecidedAgain() {
            TestReplica replica = TestReplica.after(abort()).advance(Duration.ofMinutes(10));
            replica.apply(new Command.AdoptPolicy(new Policy(Duration.ofMinutes(1), Duration.ofMinutes(1))));

            assertThat(replica.state().find(ID)).isNull();
            assertThat(replica.state().isForgotten(ID)).isTrue();
        }

        @Test
        void anIdentifierAheadOfTimeIsKeptUntilItIsTooOldItself() {
            TransactionId ahead = TransactionFixtures.id(
                    TransactionFixtures.START.plus(Limits.MAX_AHEAD).millis(), 1);
            TestReplica replica =
                    TestReplica.after(new Command.DecideAbort(ahead, AbortReason.REQUESTED, null, List.of()));

            assertThat(replica.advance(RETENTION.plus(TICK)).transaction(ahead)).isInstanceOf(Aborted.class);
            assertThat(replica.advance(Limits.MAX_AHEAD).state().isForgotten(ahead))
                    .isTrue();
        }

        @Test
        void forgetsInBatchesToKeepApplyShort() {
            TestReplica replica = new TestReplica();
            for (int i = 0; i < 40; i++) {
                replica.apply(new Command.DecideAbort(
                        TransactionFixtures.id(TransactionFixtures.START.millis(), i),
                        AbortReason.REQUESTED,
                        null,
                        List.of()));
            }
            replica.advance(RETENTION.plus(TICK));
            assertThat(replica.effects()).hasSize(RetentionRules.MAX_FORGOTTEN_PER_COMMAND);

            replica.advance(TICK).advance(TICK);

            assertThat(replica.state().table().byId()).isEmpty();
        }

        /** Versions before level 3 use this order, and may run alongside this one (S18). */
        @Test
        void forgetsTheOldestFirstWhetherAcknowledgedOrNot() {
            TestReplica replica = TestReplica.after(abort(prepared("1"))).advance(TICK);
            for (int i = 0; i < RetentionRules.MAX_FORGOTTEN_PER_COMMAND; i++) {
                replica.apply(new Command.DecideAbort(
                        TransactionFixtures.id(TransactionFixtures.START.millis(), 2 + i),
                        AbortReason.REQUESTED,
                        null,
                        List.of()));
            }

            replica.advance(RETENTION.plus(TICK));

            assertThat(replica.effects())
                    .hasSize(RetentionRules.MAX_FORGOTTEN_PER_COMMAND)
                    .startsWith(new Effect.Forgotten(ID));
        }
    }

    @Nested
    class Bounds {

        @Test
        void theRetentionIsNeverShorterThanTheLifetime() {
            assertThatThrownBy(() -> new Policy(Duration.ofHours(2), Duration.ofHours(1)))
                    .hasMessageContaining("R7");
        }

        @Test
        void theHorizonIsNeverAheadOfLogTime() {
            assertThatThrownBy(() -> CoordinatorState.restore(
                            Policy.DEFAULT,
                            LogTime.ZERO,
                            TransactionFixtures.START,
                            LogTime.ZERO,
                            ClusterNodes.NONE,
                            List.of(),
                            List.of(),
                            List.of(),
                            Map.of()))
                    .hasMessageContaining("I4");
        }
    }
}
