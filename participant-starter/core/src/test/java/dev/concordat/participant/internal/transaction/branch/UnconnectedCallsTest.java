package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a registry commits after a call that got no connection. */
class UnconnectedCallsTest {

    private static final ParticipantName SHOP = new ParticipantName("shop");
    private static final ParticipantName STOCK = new ParticipantName("stock");
    private static final CallIdentity RESERVE = reserve("stock-1", "a", STOCK);

    private final BranchRegistry registry = BranchRegistry.ofInitiator(SHOP, false);

    private static CallIdentity reserve(String host, @Nullable String body, @Nullable ParticipantName participant) {
        return new CallIdentity("POST", host, "/reservations", null, body, participant);
    }

    private static void failToConnect(BranchRegistry caller) {
        caller.calls().recordUnconnected(caller.calls().open(), RESERVE, "refused", "refused");
    }

    /** Makes a call that leaves a held branch. */
    private static void succeed(BranchRegistry caller, CallIdentity identity, boolean withReceipt) {
        List<BranchId> earlier = caller.calls().unconnected();
        BranchId call = caller.calls().open();
        caller.calls()
                .recordResponse(
                        call,
                        new BranchesHeader(List.of(Entry.held(call, STOCK, "i-1"))),
                        withReceipt ? Map.of(call, 7L) : Map.of());
        caller.calls().recordRetry(earlier, identity);
    }

    private static boolean commits(BranchRegistry initiator) {
        initiator.markReceiptsChecked();
        return initiator.sealForCompletion() instanceof CompletionIntent.Commit;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void retryCommitsOnlyIfEveryHeldBranchHasReceipts(boolean withReceipt) {
        failToConnect(registry);
        succeed(registry, RESERVE, withReceipt);

        assertThat(commits(registry)).isEqualTo(withReceipt);
    }

    @Test
    void retryAbortsIfTheCommitCarriesNoReceipts() {
        failToConnect(registry);
        succeed(registry, RESERVE, true);

        assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
    }

    /** The later call reaches the stock service at stock-1. An empty value is unknown. */
    @ParameterizedTest
    @CsvSource({
        "stock-1, , a, a, true",
        "stock-2, stock, a, a, true",
        "stock-2, , a, a, false",
        "shop-1, shop, a, a, false",
        "stock-1, stock, a, b, false",
        "stock-1, stock, , , false"
    })
    void retryIsKnownToHaveTheSameServiceAndBody(
            String host,
            @Nullable ParticipantName service,
            @Nullable String body,
            @Nullable String laterBody,
            boolean commits) {
        registry.calls().recordUnconnected(registry.calls().open(), reserve(host, body, service), "refused", "refused");
        succeed(registry, reserve("stock-1", laterBody, STOCK), true);

        assertThat(commits(registry)).isEqualTo(commits);
    }

    @Test
    void retryDoesNotWithdrawACauseThatWasRead() {
        failToConnect(registry);
        assertThat(registry.rollbackCause()).isPresent();
        succeed(registry, RESERVE, true);

        assertThat(commits(registry)).isFalse();
    }

    @Test
    void retryKeepsALaterCause() {
        failToConnect(registry);
        registry.setRollbackOnly(AbortCode.REQUESTED, "sold out");
        succeed(registry, RESERVE, true);

        assertThat(registry.rollbackCause().map(AbortCause::detail)).contains("sold out");
    }

    /** An older caller reads the asterisk, and aborts. */
    @Test
    void calleeReportsItsRetryAsFailedWorkInAnyBranch() {
        BranchRegistry callee = BranchRegistry.ofCall(new BranchId("1"), SHOP);
        failToConnect(callee);
        succeed(callee, RESERVE, true);

        assertThat(callee.sealAndReport().branches())
                .noneMatch(entry -> entry.vote() == Vote.REFUSED)
                .anyMatch(entry -> "failed-work * unconnected=1".equals(entry.cause()));
    }

    /** The id 1.1 is that of a nested call, whose notice an older callee has relayed. */
    @ParameterizedTest
    @CsvSource({"1, true", "1.1, false"})
    void noticeCountsOnlyForTheCallThatItNames(String named, boolean commits) {
        registry.calls().recordResponse(registry.calls().open(), notice(named));
        succeed(registry, RESERVE, true);

        assertThat(commits(registry)).isEqualTo(commits);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void errorAfterACalleesUnconnectedCallCommitsOnlyIfLostCallsAreTolerated(boolean tolerated) {
        BranchRegistry initiator = BranchRegistry.ofInitiator(SHOP, tolerated);
        initiator.calls().recordErrorResponse(initiator.calls().open(), notice("1"));
        succeed(initiator, RESERVE, true);

        assertThat(commits(initiator)).isEqualTo(tolerated);
    }

    private static BranchesHeader notice(String named) {
        return new BranchesHeader(List.of(
                new Entry(new BranchId("1.y"), SHOP, Vote.READ_ONLY, null, "failed-work * unconnected=" + named)));
    }
}
