package dev.concordat.coordinator.cli.audit.judgement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which outcome the databases prove for a decision that was lost in a restore. */
class LossTest {

    private static Scene left() {
        return new Scene().prepared("b", "2", "bank-b", 700).lost();
    }

    private static Loss.Outcome outcome(Scene scene) {
        return Loss.of(scene.evidence()).getFirst().outcome();
    }

    @Test
    void workThatIsCommittedAnywhereProvesTheCommit() {
        assertThat(outcome(left().work("a", "1", "bank-a"))).isEqualTo(Loss.Outcome.COMMITTED);
        assertThat(outcome(left().tombstone("a", "3", "bank-a").work("a", "1", "bank-a")))
                .isEqualTo(Loss.Outcome.COMMITTED);
    }

    @Test
    void tombstoneProvesTheAbortOnlyForAListedBranch() {
        Loss loss = Loss.of(left().tombstone("a", "1", "bank-a").evidence()).getFirst();

        assertThat(loss.outcome()).isEqualTo(Loss.Outcome.OPEN);
        assertThat(loss.withListed(Set.of("2")).outcome()).isEqualTo(Loss.Outcome.OPEN);
        assertThat(loss.withListed(Set.of("1", "2")).outcome()).isEqualTo(Loss.Outcome.ABORTED);
    }

    @Test
    void withoutAnyRowNothingIsProved() {
        assertThat(outcome(left())).isEqualTo(Loss.Outcome.OPEN);
    }

    @Test
    void omitsTransactionsThatAreNotPreparedOrNotLost() {
        assertThat(Loss.of(new Scene().work("a", "1", "bank-a").lost().evidence()))
                .isEmpty();
        assertThat(Loss.of(
                        new Scene().prepared("a", "1", "bank-a", 5).forgotten().evidence()))
                .isEmpty();
    }

    @Test
    void statementUsesTheStartersNameForTheBranch() {
        PreparedBranch branch = Loss.of(left().evidence()).getFirst().prepared().getFirst();

        assertThat(Loss.statement(branch, true))
                .isEqualTo("COMMIT PREPARED 'concordat:concordat:" + Scene.TRANSACTION + ":2:bank-b:30000';");
        assertThat(Loss.statement(branch, false)).startsWith("ROLLBACK PREPARED 'concordat:");
    }
}
