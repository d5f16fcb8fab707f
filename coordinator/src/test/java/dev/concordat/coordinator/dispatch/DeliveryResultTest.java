package dev.concordat.coordinator.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import org.assertj.core.api.ObjectAssert;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DeliveryResultTest {

    private final TransactionId id = new FakeCore().id();
    private final BranchKey key = new BranchKey(id, new BranchId("1"));

    private ObjectAssert<DeliveryResult> assertResult(Decision decision, CallResult result) {
        Delivery delivery =
                new Delivery(id, key.branch(), new ParticipantName("bank"), null, null, decision, 0, null, false);
        DeliveryCall deliveryCall =
                new DeliveryCall(new CallTarget(delivery.participant(), null), "http://localhost:1", List.of(delivery));
        return assertThat(DeliveryResult.of(deliveryCall, result).get(key));
    }

    private CallResult response(String word, @Nullable String detail) {
        return new CallResult.Responded(List.of(new BranchResult(id.value(), "1", word, detail)));
    }

    @Test
    void doneResultCompletesACommitOrAbort() {
        assertResult(Decision.COMMIT, response("done", null)).isEqualTo(new DeliveryResult.Done());
        assertResult(Decision.ABORT, response("done", null)).isEqualTo(new DeliveryResult.Done());
    }

    @Test
    void retryResultIsAFailureOfAReachableParticipant() {
        assertResult(Decision.COMMIT, response("retry", null)).isEqualTo(new DeliveryResult.Failed("retry", false));
        assertResult(Decision.ABORT, response("retry", "busy"))
                .isEqualTo(new DeliveryResult.Failed("retry: busy", false));
    }

    @Test
    void abortOfAnOrdinaryBranchIsRetriedAfterAHazard() {
        assertResult(Decision.COMMIT, response("hazard", "gone")).isEqualTo(new DeliveryResult.Hazard("gone"));
        assertResult(Decision.ABORT, response("hazard", "gone"))
                .isInstanceOfSatisfying(
                        DeliveryResult.Failed.class,
                        failed -> assertThat(failed.reason()).startsWith("retry: gone"));
    }

    @Test
    void failedCallsReportTheCauseAndReachability() {
        assertResult(Decision.COMMIT, new CallResult.Unusable("status 500"))
                .isEqualTo(new DeliveryResult.Failed("status 500", false));
        assertResult(Decision.COMMIT, new CallResult.NoResponse("silence"))
                .isEqualTo(new DeliveryResult.Failed("silence", true));
        assertResult(Decision.COMMIT, new CallResult.NotReached("refused"))
                .isEqualTo(new DeliveryResult.Failed("refused", true));
        assertResult(Decision.COMMIT, new CallResult.NotCalled("busy here"))
                .isEqualTo(new DeliveryResult.Failed("busy here", false));
    }

    @Test
    void missingResultIsAFailure() {
        assertResult(Decision.COMMIT, new CallResult.Responded(List.of()))
                .isEqualTo(new DeliveryResult.Failed("the response has no result for this branch", false));
    }
}
