package dev.concordat.coordinator.cli.audit.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which outcome the databases prove for a decision that was lost in a restore. */
class LostDecisionTest {

    private static EvidenceBuilder left() {
        return new EvidenceBuilder().prepared("b", "2", "bank-b", 700).lost();
    }

    private static LostDecision.Outcome outcome(EvidenceBuilder scene) {
        return LostDecision.of(scene.evidence()).getFirst().outcome();
    }

    @Test
    void workThatIsCommittedAnywhereProvesTheCommit() {
        assertThat(outcome(left().work("a", "1", "bank-a"))).isEqualTo(LostDecision.Outcome.COMMITTED);
        assertThat(outcome(left().tombstone("a", "3", "bank-a").work("a", "1", "bank-a")))
                .isEqualTo(LostDecision.Outcome.COMMITTED);
    }

    @Test
    void tombstoneProvesTheAbortOnlyForAListedBranch() {
        LostDecision lostDecision =
                LostDecision.of(left().tombstone("a", "1", "bank-a").evidence()).getFirst();

        assertThat(lostDecision.outcome()).isEqualTo(LostDecision.Outcome.OPEN);
        assertThat(lostDecision.withListed(Set.of("2")).outcome()).isEqualTo(LostDecision.Outcome.OPEN);
        assertThat(lostDecision.withListed(Set.of("1", "2")).outcome()).isEqualTo(LostDecision.Outcome.ABORTED);
    }

    @Test
    void withoutAnyRowNothingIsProved() {
        assertThat(outcome(left())).isEqualTo(LostDecision.Outcome.OPEN);
    }

    @Test
    void omitsTransactionsThatAreNotPreparedOrNotLost() {
        assertThat(LostDecision.of(
                        new EvidenceBuilder().work("a", "1", "bank-a").lost().evidence()))
                .isEmpty();
        assertThat(LostDecision.of(new EvidenceBuilder()
                        .prepared("a", "1", "bank-a", 5)
                        .forgotten()
                        .evidence()))
                .isEmpty();
    }

    @Test
    void statementUsesTheStartersNameForTheBranch() {
        PreparedBranch branch =
                LostDecision.of(left().evidence()).getFirst().prepared().getFirst();

        assertThat(LostDecision.statement(branch, true))
                .isEqualTo("COMMIT PREPARED 'concordat:concordat:" + EvidenceBuilder.TRANSACTION + ":2:bank-b:30000';");
        assertThat(LostDecision.statement(branch, false)).startsWith("ROLLBACK PREPARED 'concordat:");
    }
}
