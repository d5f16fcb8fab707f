package dev.concordat.coordinator.cli.audit.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the audit's findings about TCC branches. */
class TccRulesTest {

    private static final String BRANCH = "1.0tcc";

    private static List<Rule> rules(EvidenceBuilder scene) {
        return scene.findings().stream()
                .map(finding -> finding.subject().rule())
                .toList();
    }

    private static EvidenceBuilder undeliveredCommit() {
        return new EvidenceBuilder()
                .work("a", "2", "bank")
                .branch("2", "bank", "prepared", "committed")
                .branch(BRANCH, "bank", "prepared", "prepared");
    }

    @Test
    void openBranchOfACommitIsInDoubtAndNotLost() {
        assertThat(rules(undeliveredCommit().openTcc(BRANCH, "bank", null).committing()))
                .containsExactly(Rule.IN_DOUBT_UNDELIVERED);
        assertThat(rules(undeliveredCommit().committing())).containsExactly(Rule.PREPARED_BRANCH_LOST);
    }

    @Test
    void unreadableTableIsAWarningAndProvesNoLoss() {
        assertThat(rules(undeliveredCommit()
                        .tccTable(DatabaseReading.TableAccess.UNREADABLE)
                        .committing()))
                .containsExactly(Rule.CUT_SHORT, Rule.IN_DOUBT_UNDELIVERED);
    }

    @Test
    void failingCancelOfAForgottenTransactionShowsItsError() {
        assertThat(new EvidenceBuilder()
                        .openTcc(BRANCH, "bank", "cancel of 'fee' failed: declined")
                        .forgotten()
                        .findings())
                .singleElement()
                .asString()
                .contains("open TCC branch of 'fee'", "after 3 attempts, cancel of 'fee' failed: declined");
    }

    @Test
    void abortAcknowledgedByAnOlderStarterIsNoViolation() {
        EvidenceBuilder scene = new EvidenceBuilder()
                .openTcc(BRANCH, "bank", null)
                .tombstone("a", BRANCH, "bank")
                .branch(BRANCH, "bank", "prepared", "aborted")
                .aborted();

        assertThat(rules(scene)).containsExactly(Rule.IN_DOUBT_LEFT_OUT);
    }

    @Test
    void openBranchOfAnAcknowledgedCommitIsAViolation() {
        EvidenceBuilder scene = new EvidenceBuilder()
                .openTcc(BRANCH, "bank", null)
                .branch(BRANCH, "bank", "prepared", "committed")
                .committed();

        assertThat(rules(scene)).containsExactly(Rule.PREPARED_AFTER_ACKNOWLEDGEMENT);
    }

    @Test
    void branchesOfOtherResourcesNeedNoEvidenceInADatabase() {
        EvidenceBuilder scene = new EvidenceBuilder()
                .work("a", "1", "bank")
                .branch("1", "bank", "prepared", "committed")
                .branch("2.0redis", "bank", "prepared", "committed")
                .branch("3.0redis", "cache", "prepared", "committed")
                .branch("4.0redis", "bank", "prepared", "prepared")
                .committing();

        assertThat(rules(scene)).containsExactly(Rule.IN_DOUBT_UNDELIVERED);
    }

    @Test
    void lostDecisionIsResolvedThroughTheRecord() {
        LostDecision lostDecision = LostDecision.of(new EvidenceBuilder()
                        .openTcc(BRANCH, "bank", null)
                        .lost()
                        .evidence())
                .getFirst();

        assertThat(LostDecision.statement(lostDecision.prepared().getFirst(), false))
                .isEqualTo("UPDATE concordat_tcc SET resolution = 'cancel' WHERE transaction_id = '"
                        + EvidenceBuilder.TRANSACTION + "' AND branch = '1.0tcc' AND participant = 'bank';");
    }

    @Test
    void openStepCausesAWarningOnlyAfterTheDeadlineOfItsSaga() {
        EvidenceBuilder scene = new EvidenceBuilder().saga(null, "enlisted");

        assertThat(Verdict.of(scene.secondsAfterTheDecision(600).findings())).isEqualTo(Verdict.CLEAN);
        assertThat(Verdict.of(scene.secondsAfterTheDecision(4_000).findings())).isEqualTo(Verdict.WARNINGS);
    }

    @Test
    void stepThatCannotBeCancelledIsNoViolation() {
        assertThat(Verdict.of(new EvidenceBuilder().saga("abort", "hazard").findings()))
                .isEqualTo(Verdict.WARNINGS);
    }
}
