package dev.concordat.coordinator.cli.audit.judgement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A missing fence row is a finding exactly where no purge can explain it. */
class PurgeTest {

    private static final Duration WEEK = Duration.ofDays(7);
    private static final Instant LATER = Scene.CREATED.plus(Duration.ofDays(8));
    private static final Purge RESTORED = Purge.at(LATER, WEEK, LATER);
    private static final List<Purge> NO_EXPLANATION = List.of(
            Purge.at(LATER, WEEK, null),
            Purge.at(LATER, WEEK, Scene.CREATED.minusSeconds(1)),
            Purge.at(LATER, Duration.ofDays(9), LATER),
            Purge.at(LATER, Duration.ZERO, LATER));

    private static Scene withoutRow(String state) {
        return new Scene().everInB("bank-b").branch("2", "bank-b", "prepared", state);
    }

    private static List<Rule> rules(Scene scene, Purge purge) {
        return scene.purge(purge).findings().stream()
                .map(finding -> finding.subject().rule())
                .toList();
    }

    @Test
    void anAcknowledgedBranchMayLackItsRowOnlyIfAnOldBackupBroughtItBack() {
        Scene scene = withoutRow("committed").committed();

        assertThat(rules(scene, RESTORED)).isEmpty();
        assertThat(NO_EXPLANATION)
                .allSatisfy(purge -> assertThat(rules(scene, purge)).containsExactly(Rule.ACKNOWLEDGED_WITHOUT_ROW));
    }

    @Test
    void anUndeliveredBranchFromAnOldBackupIsNotReportedAsLostWork() {
        Scene scene = withoutRow("prepared").committing();

        assertThat(rules(scene, RESTORED)).containsExactly(Rule.IN_DOUBT_UNDELIVERED);
        assertThat(scene.findings().getFirst().text()).contains("may have been purged");
        assertThat(NO_EXPLANATION)
                .allSatisfy(purge -> assertThat(rules(scene, purge)).containsExactly(Rule.PREPARED_BRANCH_LOST));
    }

    @Test
    void pastTheRetentionOnlyAWorkRowProvesALostOutcome() {
        Scene scene = new Scene().prepared("b", "2", "bank-b", 700).lost().purge(RESTORED);

        assertThat(outcome(scene)).isEqualTo(Loss.Outcome.UNKNOWN);
        assertThat(outcome(scene.tombstone("a", "3", "bank-a"))).isEqualTo(Loss.Outcome.UNKNOWN);
        assertThat(outcome(scene.work("a", "1", "bank-a"))).isEqualTo(Loss.Outcome.COMMITTED);
    }

    private static Loss.Outcome outcome(Scene scene) {
        return Loss.of(scene.evidence()).getFirst().outcome();
    }
}
