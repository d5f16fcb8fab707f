package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.Given.ID;
import static dev.concordat.coordinator.transaction.Given.abort;
import static dev.concordat.coordinator.transaction.Given.acknowledge;
import static dev.concordat.coordinator.transaction.Given.begin;
import static dev.concordat.coordinator.transaction.Given.by;
import static dev.concordat.coordinator.transaction.Given.commit;
import static dev.concordat.coordinator.transaction.Given.enlist;
import static dev.concordat.coordinator.transaction.Given.prepared;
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
        Machine machine = Machine.after(by("alice", first));

        assertThat(machine.transaction().header().owner()).isEqualTo("alice");
        assertThat(machine.reject(by("bob", begin()))).isEqualTo(NOT_OWNER);
        assertThat(machine.reject(by("bob", enlist(prepared("2"))))).isEqualTo(NOT_OWNER);
        assertThat(machine.reject(by("bob", commit(prepared("1"))))).isEqualTo(NOT_OWNER);
        assertThat(machine.reject(by("bob", abort()))).isEqualTo(NOT_OWNER);
    }

    @Test
    void firstOfTwoConcurrentDecisionsInTheLogSetsTheOwner() {
        Machine machine = Machine.after(by("alice", abort()), by("bob", commit(prepared("1"))));

        assertThat(machine.transaction()).isInstanceOf(Aborted.class);
        assertThat(machine.transaction().header().owner()).isEqualTo("alice");
    }

    @Test
    void unownedTransactionIsOpenToAllAndStaysUnowned() {
        Machine machine = Machine.after(begin(), by("alice", enlist(prepared("1"))), by("bob", commit()));

        assertThat(machine.transaction()).isInstanceOf(Committing.class);
        assertThat(machine.transaction().header().owner()).isNull();
    }

    @Test
    void unnamedCallerOwnsNothingAndCannotDecideOwnedTransactions() {
        Machine machine = Machine.after(by(Header.NO_NAME, begin()));
        assertThat(machine.transaction().header().owner()).isNull();
        assertThat(machine.apply(by("bob", commit(prepared("1"))))).isInstanceOf(Reply.Accepted.class);

        Machine other = Machine.after(by("alice", begin()));
        assertThat(other.reject(by(Header.NO_NAME, commit(prepared("1"))))).isEqualTo(NOT_OWNER);
        assertThat(other.reject(by(Header.NO_NAME, abort()))).isEqualTo(NOT_OWNER);
    }

    @Test
    void operatorsDeadlinesAndInquiriesBypassOwnership() {
        assertThat(Machine.after(by("alice", begin()), abort()).transaction()).isInstanceOf(Aborted.class);
        Machine late = Machine.after(by("alice", begin())).wait(Given.TIMEOUT);
        late.apply(Given.expire());
        assertThat(late.transaction()).isInstanceOf(Aborted.class);

        Machine asked = Machine.after(Given.inquireExpired("1"), by("alice", commit(prepared("1"))));
        assertThat(asked.transaction()).isInstanceOf(Aborted.class);
    }

    @Test
    void theOwnerStaysThroughEveryPhaseAndARestore() {
        Machine machine = Machine.after(by("alice", begin()), by("alice", commit(prepared("1"))), acknowledge("1"));
        assertThat(machine.transaction()).isInstanceOf(Committed.class);

        CoordinatorState restored = machine.state().restoredFromBackup(Given.START);
        assertThat(Protocol.apply(restored, by("bob", commit()), Given.START).reply())
                .isEqualTo(new Reply.Rejected(NOT_OWNER));
        assertThat(Protocol.apply(restored, by("alice", commit()), Given.START).reply())
                .isInstanceOf(Reply.Accepted.class);
    }

    @Nested
    class Operators {

        @Test
        void recordsEachChangeByAnOperator() {
            Machine machine = Machine.after(commit(prepared("1")));
            Retry retry = new Retry(ID, "alice");
            machine.apply(retry);
            assertThat(machine.effects()).contains(new Effect.OperatorActed(Given.START, retry));
            assertThat(machine.transaction().timeline().events().getLast().detail())
                    .isEqualTo("alice");

            Command.Resolve resolve = (Command.Resolve) Given.resolve("1");
            machine.apply(resolve);
            assertThat(machine.effects()).contains(new Effect.OperatorActed(Given.START, resolve));

            machine.apply(resolve);
            assertThat(machine.effects()).isEmpty();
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
            Machine machine = Machine.after(before);
            machine.apply(command);
            return machine.effects().stream()
                    .filter(Effect.OperatorActed.class::isInstance)
                    .toList();
        }

        private static Effect recorded(String action, @Nullable String reason) {
            return new Effect.OperatorActed(Given.START, new Command.RecordAction("alice", action, ID.value(), reason));
        }

        @Test
        void recordsActionsThatDoNotChangeTheState() {
            Machine machine = new Machine();
            CoordinatorState before = machine.state();
            Command.RecordAction action = new Command.RecordAction("alice", "remove-member", "n3", "broken");

            assertThat(machine.apply(action)).isEqualTo(new Reply.Noted());
            assertThat(machine.effects()).containsExactly(new Effect.OperatorActed(Given.START, action));
            assertThat(machine.state().table()).isEqualTo(before.table());
        }
    }
}
