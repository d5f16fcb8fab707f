package dev.concordat.coordinator.cli.audit.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the audit's findings for branches whose held messages have left no trace. */
class HeldMessageRulesTest {

    private static EvidenceBuilder without(String branch, String state) {
        return new EvidenceBuilder().participantInB("shop").branch(branch, "shop", "prepared", state);
    }

    @Test
    void lostMessagesAreAViolation() {
        assertThat(without("1.0outbox2", "prepared").committing().findings())
                .extracting(finding -> finding.subject().rule())
                .containsExactly(Rule.PREPARED_BRANCH_LOST);
        assertThat(without("1.0outbox2", "committed").committed().findings())
                .extracting(finding -> finding.subject().rule())
                .containsExactly(Rule.ACKNOWLEDGED_WITHOUT_ROW);
    }

    @Test
    void olderStartersNeedNoFenceRow() {
        assertThat(without("1.0outbox", "committed").committed().findings()).isEmpty();
    }
}
