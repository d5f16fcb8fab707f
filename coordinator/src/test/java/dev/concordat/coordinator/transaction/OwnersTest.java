package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.TransactionFixtures.ID;
import static dev.concordat.coordinator.transaction.TransactionFixtures.abort;
import static dev.concordat.coordinator.transaction.TransactionFixtures.acknowledge;
import static dev.concordat.coordinator.transaction.TransactionFixtures.begin;
import static dev.concordat.coordinator.transaction.TransactionFixtures.by;
import static dev.concordat.coordinator.transaction.TransactionFixtures.commit;
import static dev.concordat.coordinator.transaction.TransactionFixtures.enlist;
import static dev.concordat.coordinator.transaction.TransactionFixtures.prepared;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.Command.Retry;
import dev.concordat.protocol.AbortReason;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests transaction ownership (S25) and the recording of operator actions. */
class OwnersTest {

    private static final Rejection NOT_OWNER = new Rejection.NotOwner(ID);

    static List<Command> firsts() {
        return List.of(begin(), commit(prepared("1")), abort(prepared("1")));
    }

    @ParameterizedTest
    @MethodSource("firsts")
    void firstPrincipalOwnsTheTransaction(Command first) {
        TestReplica replica = TestReplica.after(by("alice", first));

        assertThat(replica.transaction().header().owner()).isEqualTo("alice");
        assertThat(replica.reject(by("bob", begin()))).isEqualTo(NOT_OWNER);
        assertThat(replica.reject(by("bob", enlist(prepared("2"))))).isEqualTo(NOT_OWNER);
        assertThat(replica.reject(by("bob", commit(prepared("1"))))).isEqualTo(NOT_OWNER);
        assertThat(replica.reject(by("bob", abort()))).isEqualTo(NOT_OWNER);
    }

    @Test
    void firstOfTwoConcurrentDecisionsInTheLogSetsTheOwner() {
        TestReplica replica = TestReplica.after(by("alice", abort()), by("bob", commit(prepared("1"))));

        assertThat(replica.transaction()).isInstanceOf(Aborted.class);
        assertThat(replica.transaction().header().owner()).isEqualTo("alice");
    }

    @Test
    void unownedTransactionIsOpenToAllAndStaysUnowned() {
        TestReplica replica = TestReplica.after(begin(), by("alice", enlist(prepared("1"))), by("bob", commit()));

        assertThat(replica.transaction()).isInstanceOf(Committing.class);
        assertThat(replica.transaction().header().owner()).isNull();
    }

    @Test
    void unnamedCallerOwnsNothingAndCannotDecideOwnedTransactions() {
        TestReplica replica = TestReplica.after(by(Header.ANONYMOUS, begin()));
        assertThat(replica.transaction().header().owner()).isNull();
        assertThat(replica.apply(by("bob", commit(prepared("1"))))).isInstanceOf(Reply.Accepted.class);

        TestReplica other = TestReplica.after(by("alice", begin()));
        assertThat(other.reject(by(Header.ANONYMOUS, commit(prepared("1"))))).isEqualTo(NOT_OWNER);
        assertThat(other.reject(by(Header.ANONYMOUS, abort()))).isEqualTo(NOT_OWNER);
    }

    @Test
    void operatorsDeadlinesAndInquiriesBypassOwnership() {
        assertThat(TestReplica.after(by("alice", begin()), abort()).transaction())
                .isInstanceOf(Aborted.class);
        TestReplica late = TestReplica.after(by("alice", begin())).advance(TransactionFixtures.TIMEOUT);
        late.apply(TransactionFixtures.expire());
        assertThat(late.transaction()).isInstanceOf(Aborted.class);

        TestReplica requested =
                TestReplica.after(TransactionFixtures.inquireExpired("1"), by("alice", commit(prepared("1"))));
        assertThat(requested.transaction()).isInstanceOf(Aborted.class);
    }

    @Test
    void theOwnerStaysThroughEveryPhaseAndARestore() {
        TestReplica replica =
                TestReplica.after(by("alice", begin()), by("alice", commit(prepared("1"))), acknowledge("1"));
        assertThat(replica.transaction()).isInstanceOf(Committed.class);

        CoordinatorState restored = replica.state().restoredFromBackup(TransactionFixtures.START);
        assertThat(Protocol.apply(restored, by("bob", commit()), TransactionFixtures.START)
                        .reply())
                .isEqualTo(new Reply.Rejected(NOT_OWNER));
        assertThat(Protocol.apply(restored, by("alice", commit()), TransactionFixtures.START)
                        .reply())
                .isInstanceOf(Reply.Accepted.class);
    }

    @Nested
    class Operators {

        @Test
        void recordsEachChangeByAnOperator() {
            TestReplica replica = TestReplica.after(commit(prepared("1")));
            Retry retry = new Retry(ID, "alice");
            replica.apply(retry);
            assertThat(replica.effects()).contains(new Effect.OperatorActed(TransactionFixtures.START, retry));
            assertThat(replica.transaction().timeline().events().getLast().detail())
                    .isEqualTo("alice");

            Command.Resolve resolve = (Command.Resolve) TransactionFixtures.resolve("1");
            replica.apply(resolve);
            assertThat(replica.effects()).contains(new Effect.OperatorActed(TransactionFixtures.START, resolve));

            replica.apply(resolve);
            assertThat(replica.effects()).isEmpty();
        }

        @Test
        void recordsADecisionOnAnotherPrincipalsTransaction() {
            Command.DecideCommit commit = new Command.DecideCommit(ID, List.of(prepared("1")), null, "alice", null);
            Command.DecideAbort abort =
                    new Command.DecideAbort(ID, AbortReason.REQUESTED, "stuck", List.of(), null, "alice", null);

            assertThat(acts(by("bob", begin()), commit)).containsExactly(recorded("commit", null));
            assertThat(acts(by("bob", begin()), abort)).containsExactly(recorded("abort", "stuck"));
            assertThat(acts(by("bob", abort()), abort)).isEmpty();
            assertThat(acts(by("alice", begin()), abort)).isEmpty();
            assertThat(acts(begin(), abort)).isEmpty();
        }

        private static List<Effect> acts(Command before, Command command) {
            TestReplica replica = TestReplica.after(before);
            replica.apply(command);
            return replica.effects().stream()
                    .filter(Effect.OperatorActed.class::isInstance)
                    .toList();
        }

        private static Effect recorded(String action, @Nullable String reason) {
            return new Effect.OperatorActed(
                    TransactionFixtures.START, new Command.RecordAction("alice", action, ID.value(), reason));
        }

        @Test
        void recordsActionsThatDoNotChangeTheState() {
            TestReplica replica = new TestReplica();
            CoordinatorState before = replica.state();
            Command.RecordAction action = new Command.RecordAction("alice", "remove-member", "n3", "broken");

            assertThat(replica.apply(action)).isEqualTo(new Reply.NoResult());
            assertThat(replica.effects()).containsExactly(new Effect.OperatorActed(TransactionFixtures.START, action));
            assertThat(replica.state().table()).isEqualTo(before.table());
        }
    }
}
