package dev.concordat.coordinator.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class BacklogTest {

    private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");
    private static final BranchId ONE = new BranchId("1");

    private CoordinatorState state = CoordinatorState.empty();
    private int made;

    @Test
    void recentDeliveryIsNotStuck() {
        commit("bank");

        Backlog backlog = Backlog.of(state, START.plus(Backlog.PATIENCE));

        assertThat(backlog.committing()).isOne();
        assertThat(backlog.stuck().transactions()).isZero();
        assertThat(backlog.stuck().since()).isNull();
    }

    @Test
    void namesAParticipantWithOverdueBranches() {
        TransactionId id = commit("bank");

        Stuck stuck =
                Backlog.of(state, START.plus(Backlog.PATIENCE).plusMillis(1)).stuck();

        assertThat(stuck.transactions()).isOne();
        assertThat(stuck.since()).isEqualTo(START);
        assertThat(stuck.debtors()).singleElement().satisfies(debtor -> {
            assertThat(debtor.participant()).isEqualTo("bank");
            assertThat(debtor.shown())
                    .singleElement()
                    .extracting(Stuck.Debt::transaction)
                    .isEqualTo(id.value());
        });
    }

    @Test
    void failedDeliveryIsStuckImmediatelyAndShowsItsError() {
        apply(new Command.ReportFailure(commit("bank"), ONE, "no connection", new LogTime(START.toEpochMilli() + 500)));

        Stuck.Debt debt = only(Backlog.of(state, START).stuck());

        assertThat(debt.lastError()).isEqualTo("no connection");
        assertThat(debt.attempts()).isOne();
        assertThat(debt.nextAttemptAt()).isEqualTo(START.plusMillis(500));
    }

    @Test
    void listsHazardsFirstRegardlessOfAge() {
        for (int each = 0; each < Backlog.DEBTS_SHOWN + 5; each++) {
            commit("bank");
        }
        commit("other");
        TransactionId last = commit("bank");
        apply(new Command.ReportHazard(last, ONE, "no fence row"));

        Stuck stuck = Backlog.of(state, START.plusSeconds(60)).stuck();

        assertThat(stuck.debtors()).extracting(Stuck.Debtor::participant).containsExactly("bank", "other");
        Stuck.Debtor bank = stuck.debtors().getFirst();
        assertThat(bank.hazards()).isOne();
        assertThat(bank.branches()).isEqualTo(Backlog.DEBTS_SHOWN + 6);
        assertThat(bank.shown()).hasSize(Backlog.DEBTS_SHOWN);
        assertThat(bank.shown().getFirst().transaction()).isEqualTo(last.value());
    }

    @Test
    void countsAllOverdueParticipantsButListsOnlySome() {
        for (int each = 0; each < Backlog.DEBTORS_SHOWN + 3; each++) {
            commit("bank-" + each);
        }

        Stuck stuck = Backlog.of(state, START.plusSeconds(60)).stuck();

        assertThat(stuck.debtors()).hasSize(Backlog.DEBTORS_SHOWN);
        assertThat(stuck.moreDebtors()).isEqualTo(3);
        assertThat(stuck.transactions()).isEqualTo(Backlog.DEBTORS_SHOWN + 3);
    }

    @Test
    void includesUnacknowledgedAborts() {
        apply(new Command.DecideAbort(id(), AbortReason.REQUESTED, null, List.of(branch("bank"))));

        Backlog backlog = Backlog.of(state, START.plusSeconds(60));

        assertThat(backlog.aborting()).isOne();
        assertThat(only(backlog.stuck()).decision()).isEqualTo("abort");
    }

    @Test
    void countsAnUndecidedTransactionWellPastItsDeadline() {
        apply(new Command.Begin(id(), "transfer", Duration.ofSeconds(10)));

        assertThat(Backlog.of(state, START.plusSeconds(15)).stuck().undecided()).isZero();
        assertThat(Backlog.of(state, START.plusSeconds(16)).stuck().undecided()).isOne();
        assertThat(Backlog.of(state, START.plusSeconds(16)).active()).isOne();
    }

    @Test
    void excludesFinishedTransactions() {
        apply(new Command.Acknowledge(commit("bank"), ONE));

        assertThat(Backlog.of(state, START.plusSeconds(60)))
                .isEqualTo(new Backlog(0, 0, 0, new Stuck(0, null, 0, List.of(), 0)));
    }

    private static Stuck.Debt only(Stuck stuck) {
        assertThat(stuck.debtors()).hasSize(1);
        assertThat(stuck.debtors().getFirst().shown()).hasSize(1);
        return stuck.debtors().getFirst().shown().getFirst();
    }

    private TransactionId commit(String participant) {
        TransactionId id = id();
        apply(new Command.DecideCommit(id, List.of(branch(participant))));
        return id;
    }

    private static BranchSpec branch(String participant) {
        return new BranchSpec(ONE, new ParticipantName(participant), null, Vote.PREPARED);
    }

    private TransactionId id() {
        byte[] bits = new byte[TransactionId.RANDOM_BYTES];
        bits[TransactionId.RANDOM_BYTES - 1] = (byte) ++made;
        return TransactionId.of(START.toEpochMilli(), bits);
    }

    private void apply(Command command) {
        state = Protocol.apply(state, command, new LogTime(START.toEpochMilli()))
                .state();
    }
}
