package dev.concordat.coordinator.runtime;

import static dev.concordat.coordinator.runtime.RuntimeFixture.NOW;
import static dev.concordat.coordinator.runtime.RuntimeFixture.branch;
import static dev.concordat.coordinator.runtime.RuntimeFixture.decided;
import static dev.concordat.coordinator.runtime.RuntimeFixture.rejection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Committed;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Policy;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CoordinatorTest {

    private final RuntimeFixture fixture = new RuntimeFixture();

    @Nested
    class AtInFlightLimit {

        private final NodeVitals vitals = new NodeVitals();
        private final Coordinator coordinator = new Coordinator(
                fixture.access,
                fixture.proposer,
                fixture.voting,
                fixture.completions,
                fixture.clock,
                new TransactionAdmission(2, vitals, new AdmissionLimiter()));
        private final TransactionId first = begun();
        private final TransactionId second = begun();

        private TransactionId begun() {
            return coordinator.begin(null, Duration.ofMinutes(1), Requester.UNIDENTIFIED)
                            instanceof Reply.Accepted accepted
                    ? accepted.transaction().id()
                    : fixture.id();
        }

        @Test
        void rejectsNewTransactions() {
            TransactionId other = fixture.id();
            CommitSpec order =
                    new CommitSpec(other, List.of(branch("1", Vote.PREPARED)), Duration.ofSeconds(1), Duration.ZERO);

            assertThatThrownBy(() -> coordinator.begin(null, Duration.ofMinutes(1), Requester.UNIDENTIFIED))
                    .isInstanceOf(OverloadedException.class);
            assertThatThrownBy(() -> coordinator
                            .beginCommit(order, Requester.UNIDENTIFIED)
                            .await())
                    .isInstanceOf(OverloadedException.class);
            assertThatThrownBy(() -> coordinator.abort(other, null, List.of(), Requester.UNIDENTIFIED))
                    .isInstanceOf(OverloadedException.class);
        }

        @Test
        void stillDecidesBegunTransactions() {
            CommitSpec order =
                    new CommitSpec(first, List.of(branch("1", Vote.PREPARED)), Duration.ofSeconds(1), Duration.ZERO);

            assertThat(decided(coordinator
                                    .beginCommit(order, Requester.UNIDENTIFIED)
                                    .await())
                            .decision())
                    .isEqualTo(Decision.COMMIT);
            assertThat(decided(coordinator.abort(second, null, List.of(), Requester.UNIDENTIFIED))
                            .decision())
                    .isEqualTo(Decision.ABORT);
        }

        @Test
        void lowMemoryRejectsBeginButDecidesKnownTransactions() {
            vitals.setHeap(new NodeVitals.Heap(1, 2, true));
            coordinator.abort(first, null, List.of(), Requester.UNIDENTIFIED);

            assertThatThrownBy(() -> coordinator.begin(null, Duration.ofMinutes(1), Requester.UNIDENTIFIED))
                    .isInstanceOf(InsufficientSpaceException.class)
                    .hasMessageContaining("-Xmx");
            assertThat(decided(coordinator.abort(second, null, List.of(), Requester.UNIDENTIFIED))
                            .decision())
                    .isEqualTo(Decision.ABORT);
        }

        @Test
        void lowMemoryAcceptsUnknownAbortsUntilHalfTheReserveIsUsed() {
            coordinator.abort(first, null, List.of(), Requester.UNIDENTIFIED);
            vitals.setHeap(new NodeVitals.Heap(50, 100, true));

            assertThat(decided(coordinator.abort(fixture.id(), null, List.of(), Requester.UNIDENTIFIED))
                            .decision())
                    .isEqualTo(Decision.ABORT);

            vitals.setHeap(new NodeVitals.Heap(49, 100, true));
            assertThatThrownBy(() -> coordinator.abort(fixture.id(), null, List.of(), Requester.UNIDENTIFIED))
                    .isInstanceOf(InsufficientSpaceException.class);
        }

        @Test
        void finishedTransactionFreesCapacity() {
            coordinator.abort(first, null, List.of(), Requester.UNIDENTIFIED);

            assertThat(coordinator.begin(null, Duration.ofMinutes(1), Requester.UNIDENTIFIED))
                    .isInstanceOf(Reply.Accepted.class);
        }
    }

    @Nested
    class FindingATransaction {

        private static final Duration LIFETIME = Policy.DEFAULT.maxLifetime();
        private final TransactionId unknown = fixture.idCreatedAt(NOW);

        @Test
        void unknownTransactionIsForgottenOnlyPastTheMaximumLifetime() {
            long oldest = NOW.plus(LIFETIME).toEpochMilli();

            assertThat(rejection(Coordinator.lookup(CoordinatorState.empty(), unknown, oldest)))
                    .isEqualTo(new Rejection.TransactionUnknown(unknown));
            assertThat(rejection(Coordinator.lookup(CoordinatorState.empty(), unknown, oldest + 1)))
                    .isEqualTo(new Rejection.OutcomeForgotten(unknown));
        }

        @Test
        void returnsAKnownTransactionUnchanged() {
            fixture.commit(unknown, branch("1", Vote.PREPARED));

            assertThat(fixture.coordinator.find(unknown)).isInstanceOfSatisfying(Reply.Accepted.class, shown -> {
                assertThat(shown.transaction().id()).isEqualTo(unknown);
                assertThat(shown.changed()).isFalse();
            });
        }
    }

    @Test
    void repeatedCommitReportsNoChange() {
        TransactionId id = fixture.id();
        fixture.commit(id, branch("1", Vote.PREPARED));

        assertThat(fixture.commit(id, branch("1", Vote.PREPARED)))
                .isInstanceOfSatisfying(
                        Reply.Accepted.class,
                        repeated -> assertThat(repeated.changed()).isFalse());
    }

    @Test
    @Timeout(60)
    void commitWaitsForItsBranchesUpToTheRequestedTimeout() {
        TransactionId id = fixture.id();
        AtomicReference<Reply> response = new AtomicReference<>();
        CommitSpec order =
                new CommitSpec(id, List.of(branch("1", Vote.PREPARED)), Duration.ofSeconds(1), Duration.ofMinutes(5));
        Thread waiting = Thread.ofVirtual()
                .start(() -> response.set(fixture.coordinator
                        .beginCommit(order, Requester.UNIDENTIFIED)
                        .await()));
        await().until(() -> waiting.getState() == Thread.State.TIMED_WAITING);

        fixture.access.apply(new Command.Acknowledge(id, new BranchId("1")));

        await().until(() -> response.get() != null);
        assertThat(decided(response.get())).isInstanceOf(Committed.class);
    }
}
