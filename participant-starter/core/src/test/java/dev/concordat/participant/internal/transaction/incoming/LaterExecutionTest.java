package dev.concordat.participant.internal.transaction.incoming;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.LocalBranches;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.Vote;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a request with the id of a call that has written cannot replace that call's response. */
class LaterExecutionTest {

    private static final TransactionHeader CALL =
            TransactionHeader.parse("\"01M7Z7XPR86ETKJ6S7PJAK3ES7\";timeout=30000;branch=\"2\";prepare=on-request");

    private final IncomingCalls calls =
            TestDefaults.incomingCalls(new ParticipantName("shop"), scope -> null, Withdrawal.NONE);

    @Test
    void everyPollAfterAWriteIsRefused() throws CallRejectedException {
        execute(Vote.PREPARED, false, 202);

        assertThat(poll()).singleElement().satisfies(entry -> {
            assertThat(entry.branch()).isEqualTo(CALL.branch());
            assertThat(entry.vote()).isEqualTo(Vote.REFUSED);
            assertThat(entry.cause()).contains("an earlier request");
        });
        assertThat(poll()).extracting(BranchesHeader.Entry::vote).containsExactly(Vote.REFUSED);
    }

    @ParameterizedTest
    @CsvSource({"READ_ONLY, false, 200", "PREPARED, true, 200", "PREPARED, false, 503"})
    void requestMayFollowOneThatOnlyReadWasSafeOrFailed(Vote vote, boolean safe, int status)
            throws CallRejectedException {
        execute(vote, safe, status);

        assertThat(poll()).isEmpty();
    }

    private void execute(Vote vote, boolean safe, int status) throws CallRejectedException {
        IncomingCall call = open();
        if (safe) {
            call.markSafe();
        }
        LocalBranches local = call.scope().branches().local();
        local.recordVote(local.open(), vote);
        call.finish(false, status, null);
    }

    private List<BranchesHeader.Entry> poll() throws CallRejectedException {
        IncomingCall call = open();
        call.markSafe();
        return call.finish(false, 200, null).branches();
    }

    private IncomingCall open() throws CallRejectedException {
        return calls.open(CALL, TestRules.PARAMETERS);
    }
}
