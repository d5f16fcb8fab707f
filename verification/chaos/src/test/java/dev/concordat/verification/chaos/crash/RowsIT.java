package dev.concordat.verification.chaos.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the fault-matrix scenarios that involve more than, or something other than, a crash at one point. */
@Tag("long")
class RowsIT {

    private static Rig rig;
    private static CoordinatorRows coordinators;
    private static ParticipantRows participants;
    private static DatabaseRows databases;
    private static DiskRows disks;

    @BeforeAll
    static void start() {
        rig = SharedRig.get();
        coordinators = new CoordinatorRows(rig);
        participants = new ParticipantRows(rig);
        databases = new DatabaseRows(rig);
        disks = new DiskRows(rig);
    }

    @AfterAll
    static void audit() {
        assertThat(rig.judge().judgeAbandoned()).isEmpty();
        assertThat(rig.judge().audit()).isEmpty();
    }

    @AfterEach
    void heal() {
        rig.heal();
    }

    @ParameterizedTest
    @EnumSource(names = {"P1_BEFORE_THE_WORK", "P2_WORKED_AND_NOT_PREPARED"})
    void workAfterTheAbortIsRefused(CrashPoint held) {
        participants.workAfterTheAbort(held);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "P2_WORKED_AND_NOT_PREPARED",
                "P4_PREPARED_AND_NOT_VOTED",
                "P5_TOLD_TO_COMMIT",
                "P6_COMMITTED_AND_NOT_ACKNOWLEDGED"
            })
    void transactionStaysAtomicWhenTheDatabaseCrashes(CrashPoint at) {
        databases.theDatabaseDies(at);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "P2_WORKED_AND_NOT_PREPARED",
                "P4_PREPARED_AND_NOT_VOTED",
                "P5_TOLD_TO_COMMIT",
                "P6_COMMITTED_AND_NOT_ACKNOWLEDGED"
            })
    void transactionStaysAtomicWhenTheDatabaseLosesPower(CrashPoint at) {
        assumeTrue(rig.hasDisks(), DiskNeeds::text);
        databases.theDatabaseLosesItsPower(at);
    }

    @Test
    void poolsRecoverAfterADatabaseRestart() {
        databases.theDatabaseIsRestarted();
    }

    @Test
    void withoutSlotsNewWorkIsRefusedAndPreparedWorkCommits() {
        databases.noSlotsAreLeft();
    }

    @ParameterizedTest(name = "committed by hand: {0}")
    @ValueSource(booleans = {true, false})
    void manuallyFinishedBranchIsReportedAsCommittedOrHazard(boolean committed) {
        databases.endedByHand(committed);
    }

    @Test
    void manuallyCommittedBranchIsNeverReportedAsAborted() {
        databases.committedByHandAndAborted();
    }

    @Test
    void concurrentCommitsGetTheSameResponse() {
        coordinators.askedTwiceAtOnce();
    }

    @Test
    void concurrentCommitAndAbortYieldOneDecision() {
        coordinators.committedAndAbortedAtOnce(10);
    }

    @Test
    void pausedLeaderReturnsNoStaleRead() {
        coordinators.aLeaderThatStoodStillTellsNothingOld(2);
    }

    @Test
    void everyNodeReturnsADecisionThatAnyNodeAcknowledged() {
        coordinators.readsAreRecent(50);
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST", "REPLY"})
    void voteMatchesTheDatabaseWhenThePrepareConnectionBreaks(Relay.Loss loss) {
        databases.theAnswerOfPrepareIsLost(loss);
    }

    @ParameterizedTest(name = "after the abort: {0}")
    @ValueSource(booleans = {true, false})
    void latePrepareLeavesNothingPrepared(boolean afterTheAbort) {
        databases.prepareComesLate(afterTheAbort);
    }

    @Test
    void branchWithASwallowedErrorVotesRefused() {
        databases.theWorkHasFailedUnseen();
    }

    @Test
    void branchWithAFailingDeferredConstraintVotesRefused() {
        databases.aConstraintFailsAtPrepare();
    }

    @Test
    void onlyOneOfTwoInstancesPreparesTheSameBranch() {
        participants.twoInstancesDoTheSameBranch();
    }

    @Test
    void deadParticipantDoesNotBlockOtherTransactions() {
        participants.aParticipantIsGone();
    }

    @Test
    @EnabledIfSystemProperty(named = "crash.ways", matches = ".+", disabledReason = "takes long")
    void floodOfAbandonedTransactionsDoesNotBlockOtherClients() {
        coordinators.begunAndNeverCommitted(100_000);
    }

    @Test
    void abortsWhenAVoteTimesOut() {
        participants.aParticipantIsTooSlow();
    }

    @Test
    void preparedWorkSurvivesADatabaseDiskFailure() {
        assumeTrue(rig.hasDisks(), DiskNeeds::text);
        disks.theDiskOfTheDatabaseFails();
    }

    @Test
    void preparedWorkFinishesAfterTheDatabaseDiskFillsUp() {
        assumeTrue(rig.hasDisks(), DiskNeeds::text);
        disks.theDiskOfTheDatabaseIsFull();
    }

    @Test
    @EnabledIfSystemProperty(named = "crash.ways", matches = ".+", disabledReason = "takes long")
    void followerRecoversFromASecondCrashDuringCatchUp() {
        coordinators.aFollowerDiesWhileItCatchesUp();
    }
}
