package dev.concordat.coordinator.cli.audit.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A missing fence row is a finding exactly where no purge can explain it. */
class PurgeHorizonTest {

    private static final Duration WEEK = Duration.ofDays(7);
    private static final Instant LATER = EvidenceBuilder.CREATED.plus(Duration.ofDays(8));
    private static final PurgeHorizon RESTORED = PurgeHorizon.at(LATER, WEEK, LATER);
    private static final List<PurgeHorizon> NO_EXPLANATION = List.of(
            PurgeHorizon.at(LATER, WEEK, null),
            PurgeHorizon.at(LATER, WEEK, EvidenceBuilder.CREATED.minusSeconds(1)),
            PurgeHorizon.at(LATER, Duration.ofDays(9), LATER),
            PurgeHorizon.at(LATER, Duration.ZERO, LATER));

    private static EvidenceBuilder withoutRow(String state) {
        return new EvidenceBuilder().participantInB("bank-b").branch("2", "bank-b", "prepared", state);
    }

    private static List<Rule> rules(EvidenceBuilder scene, PurgeHorizon purgeHorizon) {
        return scene.purge(purgeHorizon).findings().stream()
                .map(finding -> finding.subject().rule())
                .toList();
    }

    @Test
    void anAcknowledgedBranchMayLackItsRowOnlyIfAnOldBackupBroughtItBack() {
        EvidenceBuilder scene = withoutRow("committed").committed();

        assertThat(rules(scene, RESTORED)).isEmpty();
        assertThat(NO_EXPLANATION)
                .allSatisfy(purgeHorizon ->
                        assertThat(rules(scene, purgeHorizon)).containsExactly(Rule.ACKNOWLEDGED_WITHOUT_ROW));
    }

    @Test
    void anUndeliveredBranchFromAnOldBackupIsNotReportedAsLostWork() {
        EvidenceBuilder scene = withoutRow("prepared").committing();

        assertThat(rules(scene, RESTORED)).containsExactly(Rule.IN_DOUBT_UNDELIVERED);
        assertThat(scene.findings().getFirst().text()).contains("may have been purged");
        assertThat(NO_EXPLANATION)
                .allSatisfy(purgeHorizon ->
                        assertThat(rules(scene, purgeHorizon)).containsExactly(Rule.PREPARED_BRANCH_LOST));
    }

    @Test
    void pastTheRetentionOnlyAWorkRowProvesALostOutcome() {
        EvidenceBuilder scene =
                new EvidenceBuilder().prepared("b", "2", "bank-b", 700).lost().purge(RESTORED);

        assertThat(outcome(scene)).isEqualTo(LostDecision.Outcome.UNKNOWN);
        assertThat(outcome(scene.tombstone("a", "3", "bank-a"))).isEqualTo(LostDecision.Outcome.UNKNOWN);
        assertThat(outcome(scene.work("a", "1", "bank-a"))).isEqualTo(LostDecision.Outcome.COMMITTED);
    }

    private static LostDecision.Outcome outcome(EvidenceBuilder scene) {
        return LostDecision.of(scene.evidence()).getFirst().outcome();
    }
}
