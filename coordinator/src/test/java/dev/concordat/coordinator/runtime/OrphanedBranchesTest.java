package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.runtime.OrphanedBranches.UnlistedBranch;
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
import java.time.InstantSource;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrphanedBranchesTest {

    private static final long NOW = 1_750_000_000_000L;
    private static final TransactionId ID = TransactionId.of(NOW, new byte[10]);
    private static final List<BranchSpec> LISTED =
            List.of(new BranchSpec(new BranchId("1"), new ParticipantName("bank"), null, Vote.PREPARED));

    private final OrphanedBranches orphans = new OrphanedBranches(InstantSource.system());

    @ParameterizedTest
    @CsvSource({"1, bank, 0", "2, bank, 1", "1, shop, 1"})
    void countsABranchThatTheCommitDoesNotList(String branch, String participant, long count) {
        orphans.record(inquiry(branch, participant), after(new Command.DecideCommit(ID, LISTED)));

        assertThat(orphans.count()).isEqualTo(count);
    }

    @ParameterizedTest
    @CsvSource({"t1.1, 0", "t2.2, 1", "2, 1"})
    void ignoresTheBranchesOfASagasCancelledTurn(String branch, long count) {
        BranchSpec kept = new BranchSpec(new BranchId("t2.1"), new ParticipantName("bank"), null, Vote.PREPARED);
        CoordinatorState begun = after(new Command.Begin(ID, null, Duration.ofMinutes(1), null, true));

        orphans.record(
                inquiry(branch, "bank"),
                Protocol.apply(begun, new Command.DecideCommit(ID, List.of(kept)), begun.now())
                        .state());

        assertThat(orphans.count()).isEqualTo(count);
    }

    @Test
    void ignoresAbortedAndUnknownTransactions() {
        Command abort = new Command.DecideAbort(ID, AbortReason.REQUESTED, null, LISTED, null, null, null);

        orphans.record(inquiry("2", "bank"), after(abort));
        orphans.record(inquiry("2", "bank"), CoordinatorState.empty());

        assertThat(orphans.count()).isZero();
    }

    @Test
    void remembersEachBranchOnceAndNoOutcomeMarker() {
        CoordinatorState committed = after(new Command.DecideCommit(ID, LISTED));

        List.of("1", "2", "2", "2.00k3").forEach(branch -> orphans.record(inquiry(branch, "bank"), committed));

        assertThat(orphans.of(ID.value())).containsExactly(new UnlistedBranch(ID.value(), "2", "bank"));
        assertThat(orphans.of("another")).isEmpty();
    }

    @Test
    void batchesContinueAfterTheOldestBranchesAreForgotten() {
        int added = OrphanedBranches.CAPACITY + 2;
        IntStream.range(0, added).forEach(i -> orphans.add(new UnlistedBranch(ID.value(), "b" + i, null)));

        OrphanedBranches.Batch first = orphans.after(0, 2);
        OrphanedBranches.Batch rest = orphans.after(first.position(), added);

        assertThat(first.branches()).extracting(UnlistedBranch::branch).containsExactly("b2", "b3");
        assertThat(rest.branches()).hasSize(OrphanedBranches.CAPACITY - 2);
        assertThat(orphans.after(rest.position(), added).branches()).isEmpty();
    }

    private static List<BranchInquiry> inquiry(String branch, String participant) {
        return List.of(new BranchInquiry(ID, new BranchId(branch), false, new ParticipantName(participant)));
    }

    private static CoordinatorState after(Command command) {
        return Protocol.apply(CoordinatorState.empty(), command, new LogTime(NOW))
                .state();
    }
}
