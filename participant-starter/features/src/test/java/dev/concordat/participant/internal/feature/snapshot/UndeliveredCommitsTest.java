package dev.concordat.participant.internal.feature.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UndeliveredCommitsTest {

    private static final String NO_RESPONSE = "none";

    private final List<Inquiry> sent = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"pending, none", "abort, abort"})
    void acceptsABranchThatIsUndecidedOrProvenAborted(String unnamed, String named) {
        assertThatCode(() -> check(unnamed, named).requireNone(() -> List.of(gid("west", "other"))))
                .doesNotThrowAnyException();
        assertThat(sent).isNotEmpty().allMatch(inquiry -> inquiry.expired() == null);
    }

    @ParameterizedTest
    @CsvSource({"commit, commit", "abort, none", "none, none"})
    void rejectsABranchThatMayHaveCommitted(String unnamed, String named) {
        assertThatIllegalStateException()
                .isThrownBy(() -> check(unnamed, named).requireNone(() -> List.of(gid("west", "other"))))
                .withMessageContaining("participant 'other'");
    }

    @Test
    void waitsForACommitThatIsBeingExecuted() {
        Queue<List<Gid>> listings = new ArrayDeque<>(List.of(List.of(gid("west", "other")), List.of()));

        check("commit", "commit").requireNone(listings::remove);

        assertThat(listings).isEmpty();
    }

    @Test
    void sendsNoInquiryForOwnBranches() {
        check("commit", "commit").requireNone(() -> List.of(gid("west", "self")));

        assertThat(sent).isEmpty();
    }

    @Test
    void rejectsAnyBranchOfAnUnknownCluster() {
        assertThatIllegalStateException()
                .isThrownBy(() -> check("pending", "pending").requireNone(() -> List.of(gid("east", "self"))))
                .withMessageContaining("cluster 'east'");
    }

    private UndeliveredCommits check(String unnamed, String named) {
        UndeliveredCommits.Outcomes west = inquiries -> {
            sent.addAll(inquiries);
            Inquiry first = inquiries.get(0);
            return Optional.of(first.participant() == null ? unnamed : named)
                    .filter(outcome -> !outcome.equals(NO_RESPONSE))
                    .map(outcome -> new OutcomesResponse(
                            List.of(new BranchOutcome(first.transaction(), first.branch(), outcome))));
        };
        return new UndeliveredCommits("self", id -> Optional.of(west).filter(unused -> id.equals("west")));
    }

    private static Gid gid(String cluster, String participant) {
        TransactionId transaction = TransactionId.of(1_750_000_000_000L, new byte[TransactionId.RANDOM_BYTES]);
        return Gid.parse(Gid.PREFIX + cluster + ":" + transaction + ":1:" + participant + ":30000")
                .orElseThrow();
    }
}
