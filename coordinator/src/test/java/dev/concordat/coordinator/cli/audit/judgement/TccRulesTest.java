package dev.concordat.coordinator.cli.audit.judgement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the audit's findings about TCC branches. */
class TccRulesTest {

    private static final String BRANCH = "1.0tcc";

    private static List<Rule> rules(Scene scene) {
        return scene.findings().stream()
                .map(finding -> finding.subject().rule())
                .toList();
    }

    private static Scene undeliveredCommit() {
        return new Scene()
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
        assertThat(new Scene()
                        .openTcc(BRANCH, "bank", "cancel of 'fee' failed: declined")
                        .forgotten()
                        .findings())
                .singleElement()
                .asString()
                .contains("open TCC branch of 'fee'", "after 3 attempts, cancel of 'fee' failed: declined");
    }

    @Test
    void abortAcknowledgedByAnOlderStarterIsNoViolation() {
        Scene scene = new Scene()
                .openTcc(BRANCH, "bank", null)
                .tombstone("a", BRANCH, "bank")
                .branch(BRANCH, "bank", "prepared", "aborted")
                .aborted();

        assertThat(rules(scene)).containsExactly(Rule.IN_DOUBT_LEFT_OUT);
    }

    @Test
    void openBranchOfAnAcknowledgedCommitIsAViolation() {
        Scene scene = new Scene()
                .openTcc(BRANCH, "bank", null)
                .branch(BRANCH, "bank", "prepared", "committed")
                .committed();

        assertThat(rules(scene)).containsExactly(Rule.PREPARED_AFTER_ACKNOWLEDGEMENT);
    }

    @Test
    void branchesOfOtherResourcesNeedNoEvidenceInADatabase() {
        Scene scene = new Scene()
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
        Loss loss = Loss.of(new Scene().openTcc(BRANCH, "bank", null).lost().evidence())
                .getFirst();

        assertThat(Loss.statement(loss.prepared().getFirst(), false))
                .isEqualTo("UPDATE concordat_tcc SET resolution = 'cancel' WHERE transaction_id = '" + Scene.TRANSACTION
                        + "' AND branch = '1.0tcc' AND participant = 'bank';");
    }
}
