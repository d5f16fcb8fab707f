package dev.concordat.verification.chaos.crash;

import static dev.concordat.protocol.PrepareMode.ON_REQUEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.protocol.PrepareMode;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the fault-matrix scenarios that involve more than, or something other than, a crash at one point. They use conversations
 * unless a name or parameter says otherwise. The slow ones are tagged {@code campaign}.
 */
@Tag("slow")
@Tag("crash")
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

    @BeforeEach
    void awaitService() {
        crashFixture.verifier().tolerateErrors(false);
        new ScenarioSteps(crashFixture).awaitService();
    }

    @AfterEach
    void heal() {
        crashFixture.heal();
    }

    @Test
    void auditFindsTheSessionsAndPlacesOfAnOpenConversation() {
        DirectTransaction open = new ScenarioSteps(crashFixture).worked(ON_REQUEST);
        List<String> leftovers = crashFixture.verifier().leftovers();
        RetryingInitiator.Outcome ended =
                crashFixture.client().abort(open, crashFixture.leader().name());

        assertThat(String.join("\n", leftovers))
                .contains(
                        "bank_a",
                        "bank_b",
                        crashFixture.stack().bankA().url().toString(),
                        crashFixture.stack().bankB().url().toString());
        assertThat(crashFixture.verifier().verify(ended)).isEmpty();
    }

    @Test
    void callAfterTheAbortLeavesNothingOpen() {
        participants.callAfterTheAbort();
    }

    @Test
    void heldBranchCannotPrepareAfterTheAbort() {
        participants.voteAfterTheAbort();
    }

    @Test
    @Tag("campaign")
    void earlyPreparedBranchesOfADeadInitiatorRollBack() {
        participants.initiatorDiesAfterEarlyPrepare();
    }

    @ParameterizedTest
    @EnumSource(names = {"P1_BEFORE_THE_WORK", "P2_WORKED_AND_NOT_PREPARED"})
    void earlyPrepareAfterTheAbortIsRefused(CrashPoint held) {
        participants.workAfterTheAbort(held);
    }

    @ParameterizedTest
    @EnumSource(names = {"P5_COMMIT_RECEIVED", "P5_XA_COMMIT_RECEIVED"})
    void acknowledgedCommitSurvivesADatabaseCrash(CrashPoint at) {
        transactionStaysAtomicWhenTheDatabaseCrashes(at, ON_REQUEST);
    }

    @ParameterizedTest
    @CsvSource({
        "P1_SECOND_CALL_HAS_WRITTEN, ON_REQUEST",
        "P2_WORKED_AND_NOT_PREPARED, ON_REQUEST",
        "P2_XA_WORKED_AND_NOT_PREPARED, ON_REQUEST",
        "P4_PREPARED_AND_NOT_VOTED, ON_REQUEST",
        "P4_XA_PREPARED_AND_NOT_VOTED, ON_REQUEST",
        "P6_COMMITTED_AND_NOT_ACKNOWLEDGED, ON_REQUEST",
        "P6_XA_COMMITTED_AND_NOT_ACKNOWLEDGED, ON_REQUEST",
        "P2_WORKED_AND_NOT_PREPARED, ON_RETURN",
        "P4_PREPARED_AND_NOT_VOTED, ON_RETURN"
    })
    @Tag("campaign")
    void transactionStaysAtomicWhenTheDatabaseCrashes(CrashPoint at, PrepareMode mode) {
        assumeTrue(at.isAvailable(), "needs MariaDB");
        databases.databaseCrash(at, mode);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "P2_WORKED_AND_NOT_PREPARED",
                "P4_PREPARED_AND_NOT_VOTED",
                "P5_COMMIT_RECEIVED",
                "P6_COMMITTED_AND_NOT_ACKNOWLEDGED"
            })
    @Tag("campaign")
    void transactionStaysAtomicWhenTheDatabaseLosesPower(CrashPoint at) {
        assumeTrue(crashFixture.hasDisks(), DiskPrerequisites::text);
        databases.databasePowerLoss(at);
    }

    @Test
    @Tag("campaign")
    void poolsRecoverAfterADatabaseRestart() {
        databases.databaseRestart();
    }

    @Test
    @Tag("campaign")
    void withoutSlotsNewWorkIsRefusedAndPreparedWorkCommits() {
        databases.slotsExhausted();
    }

    @ParameterizedTest(name = "committed by hand: {0}")
    @ValueSource(booleans = {true, false})
    @Tag("campaign")
    void manuallyFinishedBranchIsReportedAsCommittedOrHazard(boolean committed) {
        databases.completedManually(committed);
    }

    @Test
    @Tag("campaign")
    void manuallyCommittedBranchIsNeverReportedAsAborted() {
        databases.committedByHandAndAborted();
    }

    @ParameterizedTest
    @EnumSource
    void concurrentCommitsGetTheSameResponse(PrepareMode mode) {
        coordinators.concurrentCommits(mode);
    }

    @ParameterizedTest
    @EnumSource
    void concurrentCommitAndAbortYieldOneDecision(PrepareMode mode) {
        coordinators.concurrentCommitAndAbort(mode, 10);
    }

    @Test
    @Tag("campaign")
    void pausedLeaderReturnsNoStaleRead() {
        coordinators.pausedLeaderServesNoStaleReads(2);
    }

    @Test
    @Tag("campaign")
    void everyNodeReturnsADecisionThatAnyNodeAcknowledged() {
        coordinators.readsAreRecent(50);
    }

    @ParameterizedTest
    @CsvSource({"REQUEST, ON_REQUEST", "REPLY, ON_REQUEST", "REQUEST, ON_RETURN", "REPLY, ON_RETURN"})
    void voteMatchesTheDatabaseWhenThePrepareConnectionBreaks(DatabaseProxy.Loss loss, PrepareMode mode) {
        databases.prepareResponseLost(loss, mode);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("campaign")
    void latePrepareLeavesNothingPrepared(PrepareMode mode) {
        databases.prepareAfterTheAbort(mode);
    }

    @Test
    void earlyPrepareAfterItsFailedCallIsRolledBack() {
        databases.prepareAfterTheFailedCall();
    }

    @ParameterizedTest
    @EnumSource
    void branchWithASwallowedErrorVotesRefused(PrepareMode mode) {
        databases.undetectedWorkFailure(mode);
    }

    @Test
    void branchWithAFailingDeferredConstraintVotesRefused() {
        databases.aConstraintFailsAtPrepare();
    }

    @Test
    @Tag("campaign")
    void onlyOneOfTwoInstancesPreparesTheSameBranchEarly() {
        participants.twoInstancesDoTheSameBranch();
    }

    @Test
    @Tag("campaign")
    void deadParticipantDoesNotBlockOtherTransactions() {
        participants.participantDown();
    }

    @Test
    @EnabledIfSystemProperty(named = "crash.ways", matches = ".+", disabledReason = "takes long")
    @Tag("campaign")
    void floodOfAbandonedTransactionsDoesNotBlockOtherClients() {
        coordinators.begunAndNeverCommitted(100_000);
    }

    @Test
    void abortsWhenAVoteTimesOut() {
        participants.slowParticipant();
    }

    @Test
    @Tag("campaign")
    void preparedWorkSurvivesADatabaseDiskFailure() {
        assumeTrue(crashFixture.hasDisks(), DiskPrerequisites::text);
        disks.databaseDiskFailure();
    }

    @Test
    @Tag("campaign")
    void preparedWorkFinishesAfterTheDatabaseDiskFillsUp() {
        assumeTrue(crashFixture.hasDisks(), DiskPrerequisites::text);
        disks.databaseDiskFull();
    }

    @Test
    @EnabledIfSystemProperty(named = "crash.ways", matches = ".+", disabledReason = "takes long")
    @Tag("campaign")
    void followerRecoversFromASecondCrashDuringCatchUp() {
        coordinators.followerCrashDuringCatchUp();
    }
}
