package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BranchClusterCheckTest {

    private static final String UNNAMED = "\"1.1\";participant=\"ledger\";vote=prepared";

    private final BranchRegistry registry = BranchRegistry.ofCall(new BranchId("1"), new ParticipantName("bank"));
    private final BranchClusterCheck ofB = new BranchClusterCheck(new OwningCluster("b", false, true));

    private String relay(BranchClusterCheck echo, String votes) {
        registry.calls().recordResponse(registry.calls().open(), echo.check(BranchesHeader.parse(votes), registry));
        return echo.addClusterIds(registry.sealAndReport()).format();
    }

    @Test
    void relaysVotesOfItsClusterInTheCompactForm() {
        String relayed = relay(ofB, UNNAMED + ";cluster=\"b\", \"1.1.1\"");

        assertThat(BranchesHeader.parse(relayed).branches())
                .extracting(BranchesHeader.Entry::cluster)
                .containsExactly("b", "b");
        assertThat(registry.rollbackCause()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                UNNAMED,
                UNNAMED + ";cluster=\"c\"",
                "\"1.1\";participant=\"ledger\";instance=\"i-7\"",
                "\"1.1.x\";participant=\"ledger\";vote=read-only;cause=\"left-out\""
            })
    void branchOfAnotherClusterIsFatalAndReachesTheCallerUnchanged(String votes) {
        assertThat(relay(ofB, votes)).endsWith(votes);
        assertThat(registry.globalAbortCause().map(AbortCause::reason)).contains(AbortCode.WRONG_CLUSTER.wireName());
    }

    @Test
    void misplacedBranchIsAbortedAtItsOwnClusterOnly() {
        relay(ofB, UNNAMED);

        assertThat(ofB.wrongClusterBranches("a"))
                .containsExactly(Map.entry("a", List.of(new BranchRequest("1.1", "ledger", null, null))));
        assertThat(registry.branchesToAbort()).isEmpty();
    }

    @Test
    void readOnlyVoteNeedsNoCluster() {
        relay(ofB, "\"1.1\";participant=\"ledger\";vote=read-only");

        assertThat(registry.rollbackCause()).isEmpty();
    }

    @Test
    void unnamedVoteStaysUnnamedBecauseTheCallerMayHaveAnotherDefault() {
        assertThat(relay(new BranchClusterCheck(new OwningCluster("b", true, true)), UNNAMED))
                .isEqualTo(UNNAMED);
        assertThat(registry.rollbackCause()).isEmpty();
    }
}
