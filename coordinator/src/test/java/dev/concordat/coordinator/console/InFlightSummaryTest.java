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

class InFlightSummaryTest {

    private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");
    private static final BranchId ONE = new BranchId("1");

    private CoordinatorState state = CoordinatorState.empty();
    private int created;

    @Test
    void recentDeliveryIsNotStuck() {
        commit("bank");

        InFlightSummary inFlightSummary = InFlightSummary.of(state, START.plus(InFlightSummary.STUCK_AFTER));

        assertThat(inFlightSummary.committing()).isOne();
        assertThat(inFlightSummary.stuck().transactions()).isZero();
        assertThat(inFlightSummary.stuck().since()).isNull();
    }

    @Test
    void namesAParticipantWithOverdueBranches() {
        TransactionId id = commit("bank");

        StuckTransactions stuckTransactions = InFlightSummary.of(
                        state, START.plus(InFlightSummary.STUCK_AFTER).plusMillis(1))
                .stuck();

        assertThat(stuckTransactions.transactions()).isOne();
        assertThat(stuckTransactions.since()).isEqualTo(START);
        assertThat(stuckTransactions.debtors()).singleElement().satisfies(stuckParticipant -> {
            assertThat(stuckParticipant.participant()).isEqualTo("bank");
            assertThat(stuckParticipant.shown())
                    .singleElement()
                    .extracting(StuckTransactions.StuckBranch::transaction)
                    .isEqualTo(id.value());
        });
    }

    @Test
    void failedDeliveryIsStuckImmediatelyAndShowsItsError() {
        apply(new Command.ReportFailure(commit("bank"), ONE, "no connection", new LogTime(START.toEpochMilli() + 500)));

        StuckTransactions.StuckBranch stuckBranch =
                only(InFlightSummary.of(state, START).stuck());

        assertThat(stuckBranch.lastError()).isEqualTo("no connection");
        assertThat(stuckBranch.attempts()).isOne();
        assertThat(stuckBranch.nextAttemptAt()).isEqualTo(START.plusMillis(500));
    }

    @Test
    void listsHazardsFirstRegardlessOfAge() {
        for (int each = 0; each < InFlightSummary.MAX_BRANCHES_SHOWN + 5; each++) {
            commit("bank");
        }
        commit("other");
        TransactionId last = commit("bank");
        apply(new Command.ReportHazard(last, ONE, "no fence row"));

        StuckTransactions stuckTransactions =
                InFlightSummary.of(state, START.plusSeconds(60)).stuck();

        assertThat(stuckTransactions.debtors())
                .extracting(StuckTransactions.StuckParticipant::participant)
                .containsExactly("bank", "other");
        StuckTransactions.StuckParticipant bank = stuckTransactions.debtors().getFirst();
        assertThat(bank.hazards()).isOne();
        assertThat(bank.branches()).isEqualTo(InFlightSummary.MAX_BRANCHES_SHOWN + 6);
        assertThat(bank.shown()).hasSize(InFlightSummary.MAX_BRANCHES_SHOWN);
        assertThat(bank.shown().getFirst().transaction()).isEqualTo(last.value());
    }

    @Test
    void countsAllOverdueParticipantsButListsOnlySome() {
        for (int each = 0; each < InFlightSummary.MAX_PARTICIPANTS_SHOWN + 3; each++) {
            commit("bank-" + each);
        }

        StuckTransactions stuckTransactions =
                InFlightSummary.of(state, START.plusSeconds(60)).stuck();

        assertThat(stuckTransactions.debtors()).hasSize(InFlightSummary.MAX_PARTICIPANTS_SHOWN);
        assertThat(stuckTransactions.moreDebtors()).isEqualTo(3);
        assertThat(stuckTransactions.transactions()).isEqualTo(InFlightSummary.MAX_PARTICIPANTS_SHOWN + 3);
    }

    @Test
    void includesUnacknowledgedAborts() {
        apply(new Command.DecideAbort(id(), AbortReason.REQUESTED, null, List.of(branch("bank"))));

        InFlightSummary inFlightSummary = InFlightSummary.of(state, START.plusSeconds(60));

        assertThat(inFlightSummary.aborting()).isOne();
        assertThat(only(inFlightSummary.stuck()).decision()).isEqualTo("abort");
    }

    @Test
    void countsAnUndecidedTransactionWellPastItsDeadline() {
        apply(new Command.Begin(id(), "transfer", Duration.ofSeconds(10), null));

        assertThat(InFlightSummary.of(state, START.plusSeconds(15)).stuck().undecided())
                .isZero();
        assertThat(InFlightSummary.of(state, START.plusSeconds(16)).stuck().undecided())
                .isOne();
        assertThat(InFlightSummary.of(state, START.plusSeconds(16)).active()).isOne();
    }

    @Test
    void excludesFinishedTransactions() {
        apply(new Command.Acknowledge(commit("bank"), ONE));

        assertThat(InFlightSummary.of(state, START.plusSeconds(60)))
                .isEqualTo(new InFlightSummary(0, 0, 0, new StuckTransactions(0, null, 0, List.of(), 0)));
    }

    @Test
    void cancelIsStuckOnlyIfItsOwnTurnIsOverdue() {
        TransactionId id = id();
        apply(new Command.Begin(id, null, Duration.ofDays(1), null, true));
        for (String step : List.of("2", "1")) {
            apply(new Command.Enlist(
                    id, new BranchSpec(new BranchId(step), new ParticipantName("bank"), null, null, null, true), null));
        }
        apply(new Command.DecideAbort(id, AbortReason.REQUESTED, null, List.of()));
        Instant turn = START.plusSeconds(60);
        state = Protocol.apply(state, new Command.Acknowledge(id, ONE), new LogTime(turn.toEpochMilli()))
                .state();

        assertThat(InFlightSummary.of(state, turn.plusSeconds(5)).stuck().transactions())
                .isZero();
        assertThat(only(InFlightSummary.of(state, turn.plusSeconds(6)).stuck()).branch())
                .isEqualTo("2");
    }

    @Test
    void countsASagaThatIsUndecidedAfterItsDeadline() {
        apply(new Command.Begin(id(), null, Duration.ofSeconds(1), null, true));

        assertThat(InFlightSummary.of(state, START.plusSeconds(60)).stuck().undecided())
                .isOne();
    }

    private static StuckTransactions.StuckBranch only(StuckTransactions stuckTransactions) {
        assertThat(stuckTransactions.debtors()).hasSize(1);
        assertThat(stuckTransactions.debtors().getFirst().shown()).hasSize(1);
        return stuckTransactions.debtors().getFirst().shown().getFirst();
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
        bits[TransactionId.RANDOM_BYTES - 1] = (byte) ++created;
        return TransactionId.of(START.toEpochMilli(), bits);
    }

    private void apply(Command command) {
        state = Protocol.apply(state, command, new LogTime(START.toEpochMilli()))
                .state();
    }
}
