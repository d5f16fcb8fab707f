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
@Tag("exhaustive")
class FaultMatrixIT {

    private static CrashFixture crashFixture;
    private static CoordinatorScenarios coordinators;
    private static ParticipantScenarios participants;
    private static DatabaseScenarios databases;
    private static DiskScenarios disks;

    @BeforeAll
    static void start() {
        crashFixture = SharedCrashFixture.get();
        coordinators = new CoordinatorScenarios(crashFixture);
        participants = new ParticipantScenarios(crashFixture);
        databases = new DatabaseScenarios(crashFixture);
        disks = new DiskScenarios(crashFixture);
    }

    @AfterAll
    static void audit() {
        assertThat(crashFixture.verifier().verifyAbandoned()).isEmpty();
        assertThat(crashFixture.verifier().audit()).isEmpty();
    }

    @AfterEach
    void heal() {
        crashFixture.heal();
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
                "P5_COMMIT_RECEIVED",
                "P6_COMMITTED_AND_NOT_ACKNOWLEDGED"
            })
    void transactionStaysAtomicWhenTheDatabaseCrashes(CrashPoint at) {
        databases.databaseCrash(at);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "P2_WORKED_AND_NOT_PREPARED",
                "P4_PREPARED_AND_NOT_VOTED",
                "P5_COMMIT_RECEIVED",
                "P6_COMMITTED_AND_NOT_ACKNOWLEDGED"
            })
    void transactionStaysAtomicWhenTheDatabaseLosesPower(CrashPoint at) {
        assumeTrue(crashFixture.hasDisks(), DiskPrerequisites::text);
        databases.databasePowerLoss(at);
    }

    @Test
    void poolsRecoverAfterADatabaseRestart() {
        databases.databaseRestart();
    }

    @Test
    void withoutSlotsNewWorkIsRefusedAndPreparedWorkCommits() {
        databases.slotsExhausted();
    }

    @ParameterizedTest(name = "committed by hand: {0}")
    @ValueSource(booleans = {true, false})
    void manuallyFinishedBranchIsReportedAsCommittedOrHazard(boolean committed) {
        databases.completedManually(committed);
    }

    @Test
    void manuallyCommittedBranchIsNeverReportedAsAborted() {
        databases.committedByHandAndAborted();
    }

    @Test
    void concurrentCommitsGetTheSameResponse() {
        coordinators.concurrentCommits();
    }

    @Test
    void concurrentCommitAndAbortYieldOneDecision() {
        coordinators.concurrentCommitAndAbort(10);
    }

    @Test
    void pausedLeaderReturnsNoStaleRead() {
        coordinators.pausedLeaderServesNoStaleReads(2);
    }

    @Test
    void everyNodeReturnsADecisionThatAnyNodeAcknowledged() {
        coordinators.readsAreRecent(50);
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST", "REPLY"})
    void voteMatchesTheDatabaseWhenThePrepareConnectionBreaks(DatabaseProxy.Loss loss) {
        databases.prepareResponseLost(loss);
    }

    @ParameterizedTest(name = "after the abort: {0}")
    @ValueSource(booleans = {true, false})
    void latePrepareLeavesNothingPrepared(boolean afterTheAbort) {
        databases.latePrepare(afterTheAbort);
    }

    @Test
    void branchWithASwallowedErrorVotesRefused() {
        databases.undetectedWorkFailure();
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
        participants.participantDown();
    }

    @Test
    @EnabledIfSystemProperty(named = "crash.ways", matches = ".+", disabledReason = "takes long")
    void floodOfAbandonedTransactionsDoesNotBlockOtherClients() {
        coordinators.begunAndNeverCommitted(100_000);
    }

    @Test
    void abortsWhenAVoteTimesOut() {
        participants.slowParticipant();
    }

    @Test
    void preparedWorkSurvivesADatabaseDiskFailure() {
        assumeTrue(crashFixture.hasDisks(), DiskPrerequisites::text);
        disks.databaseDiskFailure();
    }

    @Test
    void preparedWorkFinishesAfterTheDatabaseDiskFillsUp() {
        assumeTrue(crashFixture.hasDisks(), DiskPrerequisites::text);
        disks.databaseDiskFull();
    }

    @Test
    @EnabledIfSystemProperty(named = "crash.ways", matches = ".+", disabledReason = "takes long")
    void followerRecoversFromASecondCrashDuringCatchUp() {
        coordinators.followerCrashDuringCatchUp();
    }
}
