package dev.concordat.participant.internal.transaction.incoming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CallBranches;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import java.lang.ref.WeakReference;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what remains of a call on the heap. */
class FinishedCallsTest {

    private static final TransactionHeader CALL =
            TransactionHeader.parse("\"01M7Z7XPR86ETKJ6S7PJAK3ES7\";timeout=30000;branch=\"2\";prepare=on-request");

    private final IncomingCalls calls =
            TestDefaults.incomingCalls(new ParticipantName("shop"), scope -> null, Withdrawal.NONE);

    @ParameterizedTest
    @CsvSource({"true, 2.1", "false, *"})
    void scopeIsCollectedAndARepeatStillReportsWhatItReached(boolean responds, String reached)
            throws CallRejectedException {
        WeakReference<BranchScope> scope = execute(responds);

        await().until(() -> {
            System.gc();
            return scope.get() == null;
        });

        BranchRegistry repeat = calls.open(CALL, TestRules.PARAMETERS).scope().branches();
        repeat.seal();
        assertThat(repeat.reachedBranches()).containsExactly(reached);
    }

    private WeakReference<BranchScope> execute(boolean responds) throws CallRejectedException {
        IncomingCall call = calls.open(CALL, TestRules.PARAMETERS);
        CallBranches nested = call.scope().branches().calls();
        BranchId branch = nested.open();
        nested.recordResponse(
                branch,
                new BranchesHeader(List.of(BranchesHeader.Entry.held(branch, new ParticipantName("stock"), "i-1"))));
        if (responds) {
            call.finish(false, 200, null);
        }
        return new WeakReference<>(call.scope());
    }
}
