package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PurgeRuleTest {

    private static final BranchKey KEY = new BranchKey(TransactionId.of(1, new byte[10]), new BranchId("1"));
    private static final PurgeRule RULE = new PurgeRule(
            new Gid.Owner("prod", new ParticipantName("bank")), Duration.ofSeconds(5), Duration.ofSeconds(60));

    private static List<PurgeRule.Row> row(FenceKind kind, int seconds) {
        return List.of(new PurgeRule.Row(KEY, kind, Duration.ofSeconds(seconds)));
    }

    @ParameterizedTest
    @CsvSource({
        "WORK, 5, abort, prod, true",
        "WORK, 4, abort, prod, false",
        "TOMBSTONE, 60, abort, prod, true",
        "TOMBSTONE, 59, abort, prod, false",
        "WORK, 999, commit, , false",
        "WORK, 999, pending, , false",
        "WORK, 999, abort, , false",
        "TOMBSTONE, 999, abort, , false",
        "WORK, 999, abort, staging, false",
    })
    void purgesOnlyOldRowsThatItsOwnClusterHasForgotten(
            FenceKind kind, int seconds, String outcome, @Nullable String forgottenBy, boolean purged) {
        BranchOutcome response = new BranchOutcome(KEY.transaction().value(), "1", outcome, forgottenBy, null);

        assertThat(RULE.purgeable(row(kind, seconds), List.of(response))).isEqualTo(purged ? List.of(KEY) : List.of());
    }

    @Test
    void keepsARowThatTheResponseDoesNotMention() {
        BranchOutcome other =
                new BranchOutcome(TransactionId.of(2, new byte[10]).value(), "1", "abort", "prod", null);

        assertThat(RULE.purgeable(row(FenceKind.WORK, 999), List.of(other))).isEmpty();
    }

    @Test
    void inquiriesCoverOnlyOldRowsAndCannotAbortATransaction() {
        assertThat(RULE.inquiries(row(FenceKind.TOMBSTONE, 59))).isEmpty();
        assertThat(RULE.inquiries(row(FenceKind.WORK, 5)))
                .containsExactly(new Inquiry(KEY.transaction().value(), "1", null, "bank"));
    }
}
