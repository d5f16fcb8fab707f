package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.PhaseTwoPlan.Effect;
import dev.concordat.participant.internal.transaction.branch.PhaseTwoPlan.Step;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.WireName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the sequence of lookups and moves. {@link BranchStateMachineTest} covers the meaning of the evidence. */
class PhaseTwoPlanTest {

    private static final String GID = "gid";

    @ParameterizedTest
    @EnumSource(Order.class)
    void orderForAnUnrememberedBranchStartsWithALookup(Order order) {
        assertThat(new PhaseTwoPlan<>(OrderType.of(order), null).start()).isEqualTo(new Step.FindPrepared<>());
    }

    @ParameterizedTest
    @EnumSource(value = Order.class, names = "COMMIT", mode = EnumSource.Mode.EXCLUDE)
    void onlyACommitTrustsMemory(Order order) {
        assertThat(new PhaseTwoPlan<>(OrderType.of(order), GID).start()).isEqualTo(new Step.FindPrepared<>());
    }

    @Test
    void fenceIsReadAfterThePreparedTransactions() {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.COMMIT, null);
        plan.start();

        assertThat(plan.onPreparedLookup(null)).isEqualTo(new Step.FindFence<>());
    }

    @Test
    void aPreparedTransactionIsCommittedByItsName() {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.COMMIT, null);
        plan.start();

        assertThat(plan.onPreparedLookup(GID)).isEqualTo(new Step.Perform<>(new BranchAction.CommitPrepared<>(), GID));
    }

    @Test
    void resultComesFromALookupAfterTheMove() {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.COMMIT, null);
        plan.start();
        plan.onPreparedLookup(GID);

        assertThat(plan.onPerformed(Effect.DONE)).isEqualTo(new Step.FindPrepared<>());
        plan.onPreparedLookup(null);
        assertThat(result(plan.onFenceLookup(FenceKind.WORK))).isEqualTo(CommitResult.DONE);
    }

    @Test
    void rememberedBranchIsCommittedWithoutALookup() {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.COMMIT, GID);

        assertThat(plan.start()).isEqualTo(new Step.Perform<>(new BranchAction.CommitPrepared<>(), GID));
        assertThat(result(plan.onPerformed(Effect.DONE))).isEqualTo(CommitResult.DONE);
    }

    @ParameterizedTest
    @EnumSource(value = Effect.class, names = "DONE", mode = EnumSource.Mode.EXCLUDE)
    void staleMemoryIsFollowedByALookup(Effect effect) {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.COMMIT, GID);
        plan.start();

        assertThat(plan.onPerformed(effect)).isEqualTo(new Step.FindPrepared<>());
        plan.onPreparedLookup(null);
        assertThat(result(plan.onFenceLookup(null))).isEqualTo(CommitResult.HAZARD);
    }

    @Test
    void lostRaceIsFollowedByALookup() {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.ABORT, null);
        plan.start();
        plan.onPreparedLookup(GID);

        assertThat(plan.onPerformed(Effect.LOST_RACE)).isEqualTo(new Step.FindPrepared<>());
        plan.onPreparedLookup(null);
        assertThat(result(plan.onFenceLookup(FenceKind.TOMBSTONE))).isEqualTo(AbortResult.DONE);
    }

    @Test
    void busyBranchIsLeftToTheOtherSession() {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.ABORT, null);
        plan.start();
        plan.onPreparedLookup(GID);

        assertThat(plan.onPerformed(Effect.BUSY)).isInstanceOf(Step.Busy.class);
    }

    @ParameterizedTest
    @EnumSource(Order.class)
    void branchOfAnotherRoleIsReportedAsNeitherLostNorDone(Order order) {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.of(order), null);
        plan.start();

        assertThat(plan.onForeignOwner("tenant", "app"))
                .isInstanceOfSatisfying(
                        Step.Busy.class,
                        busy -> assertThat(busy.reason())
                                .contains("prepared, owner tenant, this service is app")
                                .contains("GRANT tenant TO app"));
    }

    @Test
    void missingBranchGetsATombstoneBeforeTheAbortIsDone() {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.ABORT, null);
        plan.start();
        plan.onPreparedLookup(null);

        assertThat(plan.onFenceLookup(null)).isEqualTo(new Step.Perform<>(new BranchAction.WriteTombstone<>(), ""));
        plan.onPerformed(Effect.DONE);
        plan.onPreparedLookup(null);
        assertThat(result(plan.onFenceLookup(FenceKind.TOMBSTONE))).isEqualTo(AbortResult.DONE);
    }

    @Test
    void withdrawalRollsBackItsOwnGidAndLeavesATombstone() {
        PhaseTwoPlan<?> plan = PhaseTwoPlan.withdrawal(GID);

        assertThat(plan.start()).isEqualTo(new Step.Perform<>(new BranchAction.RollBackPrepared<>(), GID));
        assertThat(plan.onPerformed(Effect.DONE)).isEqualTo(new Step.FindPrepared<>());
        plan.onPreparedLookup(null);
        assertThat(plan.onFenceLookup(null)).isEqualTo(new Step.Perform<>(new BranchAction.WriteTombstone<>(), ""));
        plan.onPerformed(Effect.DONE);
        plan.onPreparedLookup(null);
        assertThat(result(plan.onFenceLookup(FenceKind.TOMBSTONE))).isEqualTo(AbortResult.DONE);
    }

    @Test
    void withdrawalNeverRollsBackALaterExecutionsBranch() {
        PhaseTwoPlan<?> plan = PhaseTwoPlan.withdrawal(GID);
        plan.start();
        plan.onPerformed(Effect.DONE);

        assertThat(result(plan.onPreparedLookup("another"))).isEqualTo(AbortResult.DONE);
    }

    @Test
    void voteRequestLeavesAPreparedBranchUnchanged() {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.PREPARE, null);
        plan.start();

        assertThat(result(plan.onPreparedLookup(GID))).isEqualTo(Vote.PREPARED);
    }

    @Test
    void givesUpAfterLosingFourRaces() {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.COMMIT, null);
        Step<?> step = plan.start();
        for (int move = 0; move < 4; move++) {
            assertThat(step).isEqualTo(new Step.FindPrepared<>());
            plan.onPreparedLookup(GID);
            step = plan.onPerformed(Effect.LOST_RACE);
        }

        assertThat(step).isInstanceOf(Step.Busy.class);
    }

    private static WireName result(Step<?> step) {
        assertThat(step).isInstanceOf(Step.Done.class);
        return ((Step.Done<?>) step).result().result();
    }
}
