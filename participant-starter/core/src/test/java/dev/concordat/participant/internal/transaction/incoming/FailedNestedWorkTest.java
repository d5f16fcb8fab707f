package dev.concordat.participant.internal.transaction.incoming;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.CallBranches;
import dev.concordat.participant.internal.transaction.branch.LocalBranches;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a callee's report of failed work in held branches survives repeats and redirects. */
class FailedNestedWorkTest {

    private static final ParticipantName LEDGER = new ParticipantName("ledger");
    private static final Entry HELD = Entry.held(new BranchId("1"), LEDGER, "i-1");
    private static final TransactionHeader CALL =
            TransactionHeader.parse("\"01M7Z7XPR86ETKJ6S7PJAK3ES7\";timeout=30000;branch=\"2\";prepare=on-request");

    private final IncomingCalls calls =
            TestDefaults.incomingCalls(new ParticipantName("shop"), scope -> null, Withdrawal.NONE);

    @ParameterizedTest
    @EnumSource
    void everyRepeatReportsTheHeldWorkOfTheFirstExecution(PrepareMode mode) throws CallRejectedException {
        IncomingCall first = open(mode);
        callLedger(first, HELD);
        first.finish(false, 503, null);

        assertThat(causes(open(mode).finish(false, 503, null))).containsExactly("failed-work 1");
        assertThat(causes(open(mode).finish(false, 200, null))).containsExactly("failed-work 1");
    }

    @Test
    void repeatReportsAnyBranchWhileTheFirstExecutionRuns() throws CallRejectedException {
        open(PrepareMode.ON_REQUEST);

        assertThat(causes(open(PrepareMode.ON_REQUEST).finish(false, 200, null)))
                .containsExactly("failed-work *");
    }

    @ParameterizedTest
    @EnumSource
    void repeatOfACallThatReachedNoHeldBranchReportsNothing(PrepareMode mode) throws CallRejectedException {
        IncomingCall first = open(mode);
        callLedger(first, new Entry(new BranchId("2.1"), LEDGER, Vote.PREPARED));
        first.finish(false, 503, null);

        assertThat(open(mode).finish(false, 200, null).branches()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void redirectThatWouldLoseTheReportIsRefused(PrepareMode mode) throws CallRejectedException {
        IncomingCall call = open(mode);
        CallBranches nested = call.scope().branches().calls();
        nested.recordErrorResponse(nested.open(), new BranchesHeader(List.of(HELD)));

        assertThat(call.mustNotRedirect(303, null)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void replacedAttemptRefusesARedirectOnlyInAConversation(PrepareMode mode) throws CallRejectedException {
        IncomingCall call = open(mode);
        CallBranches nested = call.scope().branches().calls();
        nested.recordAbandoned(nested.open(), null);

        assertThat(call.mustNotRedirect(303, null)).isEqualTo(mode == PrepareMode.ON_REQUEST);
    }

    @ParameterizedTest
    @CsvSource({"200, 1", "503, 0"})
    void repeatReportsOwnHeldWorkUnlessItWasUndone(int firstStatus, int notices) throws CallRejectedException {
        IncomingCall first = open(PrepareMode.ON_REQUEST);
        LocalBranches local = first.scope().branches().local();
        local.recordJoin(local.open(), new BranchId("1"), "i-1", LocalWork.UNKNOWN);
        first.finish(false, firstStatus, null);

        assertThat(causes(open(PrepareMode.ON_REQUEST).finish(false, 409, null)))
                .hasSize(notices);
    }

    private IncomingCall open(PrepareMode mode) throws CallRejectedException {
        return calls.open(CALL.withPrepare(mode), TestRules.PARAMETERS);
    }

    private static void callLedger(IncomingCall call, Entry response) {
        CallBranches nested = call.scope().branches().calls();
        BranchId id = nested.open();
        call.scope().extensions().forEach(extension -> extension.beforeCall(CALL));
        nested.recordResponse(id, new BranchesHeader(List.of(response)));
    }

    private static List<String> causes(BranchesHeader header) {
        return header.branches().stream()
                .flatMap(entry -> Stream.ofNullable(entry.cause()))
                .toList();
    }
}
