package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a registry commits after a call that got no connection. */
class UnconnectedCallsTest {

    private static final ParticipantName SHOP = new ParticipantName("shop");
    private static final ParticipantName STOCK = new ParticipantName("stock");

    private final BranchRegistry registry = BranchRegistry.ofInitiator(SHOP, false);

    private static void failToConnect(BranchRegistry caller) {
        caller.calls().recordUnconnected(caller.calls().open(), STOCK);
    }

    /** Makes a call that leaves a held branch. */
    private static void succeed(BranchRegistry caller, boolean withReceipt) {
        BranchId call = caller.calls().open();
        caller.calls()
                .recordResponse(
                        call,
                        new BranchesHeader(List.of(Entry.held(call, STOCK, "i-1"))),
                        withReceipt ? Map.of(call, 7L) : Map.of());
    }

    private static boolean commits(BranchRegistry initiator) {
        initiator.markReceiptsChecked();
        return initiator.sealForCompletion() instanceof CompletionIntent.Commit;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restCommitsOnlyIfEveryHeldBranchHasReceipts(boolean withReceipt) {
        failToConnect(registry);
        succeed(registry, withReceipt);

        assertThat(commits(registry)).isEqualTo(withReceipt);
    }

    @Test
    void restAbortsIfTheCommitCarriesNoReceipts() {
        failToConnect(registry);
        succeed(registry, true);

        assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
    }

    @Test
    void callIsFailedButLeavesTheTransactionAbleToCommit() {
        BranchId call = registry.calls().open();
        registry.calls().recordUnconnected(call, STOCK);

        assertThat(registry.rollbackCause()).isEmpty();
        assertThat(registry.calls().hasFailed(call)).isTrue();
        assertThat(registry.calls().hasAnyFailed()).isTrue();
        assertThat(registry.leftOutIds()).containsExactly(call.value());
    }

    @Test
    void anotherCallWithoutAResponseStillAborts() {
        failToConnect(registry);
        registry.calls().recordLost(registry.calls().open(), STOCK, "timed out");

        assertThat(registry.rollbackCause().map(AbortCause::detail)).contains("timed out");
    }

    @Test
    void callInAResumedSagaWithAnEarlierHeldBranchAborts() {
        BranchRegistry saga = BranchRegistry.ofResumedSaga(new BranchId("r1"), List.of(new BranchId("1")), SHOP, false);
        failToConnect(saga);

        assertThat(saga.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
    }

    /** A caller that checks no receipts reads the asterisk, and aborts. */
    @Test
    void calleeReportsTheCallAsFailedWorkInAnyBranch() {
        BranchRegistry callee = BranchRegistry.ofCall(new BranchId("1"), SHOP);
        failToConnect(callee);
        succeed(callee, true);

        assertThat(callee.sealAndReport().branches())
                .noneMatch(entry -> entry.vote() == Vote.REFUSED)
                .anyMatch(entry -> "failed-work * unconnected=1".equals(entry.cause()));
    }

    /** The id 1.1 is that of a nested call, whose notice an older callee has relayed. */
    @ParameterizedTest
    @CsvSource({"1, true", "1.1, false"})
    void noticeCountsOnlyForTheCallThatItNames(String named, boolean commits) {
        registry.calls().recordResponse(registry.calls().open(), notice(named));
        succeed(registry, true);

        assertThat(commits(registry)).isEqualTo(commits);
    }

    @Test
    void caughtErrorAfterACalleesUnconnectedCallCommits() {
        registry.calls().recordErrorResponse(registry.calls().open(), notice("1"));
        succeed(registry, true);

        assertThat(commits(registry)).isTrue();
    }

    private static BranchesHeader notice(String named) {
        return new BranchesHeader(List.of(
                new Entry(new BranchId("1.y"), SHOP, Vote.READ_ONLY, null, "failed-work * unconnected=" + named)));
    }
}
