package dev.concordat.participant.internal.recovery.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.resource.OrderResult;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.internal.transaction.resource.StubResource;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.Answers;

class OrderExecutorTest {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final BranchKey KEY =
            new BranchKey(TransactionId.parse("01M7Z7XPR86ETKJ6S7PJAK3ES7"), new BranchId("1"));

    private final StubResource resource = mock(Answers.CALLS_REAL_METHODS);
    private final PhaseTwo phaseTwo = new PhaseTwo(ResourceRegistry.forSingleResource(resource), 1, LIMIT);
    private final OrderExecutor executor =
            new OrderExecutor(phaseTwo, OwningCluster.STANDARD, "i-1", ObservationRegistry.NOOP);

    @AfterEach
    void close() {
        phaseTwo.close();
    }

    private void databaseReturns(OrderResult response) {
        when(resource.execute(any(), any())).thenReturn(response);
    }

    private static PollOrder order(String action, String cluster, @Nullable String instance) {
        return new PollOrder(
                "a", action, cluster, List.of(new BranchCall(KEY.transaction().value(), "1")), instance);
    }

    @Test
    void repeatedOrderChecksTheDatabaseAfterSharingACommitOnce() {
        databaseReturns(new OrderResult(CommitResult.HAZARD, "gone"));
        executor.expectOwnCommit(List.of(KEY));
        assertThat(executor.commitOwn(List.of(KEY), LIMIT)).isFalse();
        assertThat(executor.execute(order("commit", "concordat", null)))
                .extracting(BranchResult::result)
                .containsExactly("hazard");

        databaseReturns(new OrderResult(CommitResult.DONE, null));

        assertThat(executor.execute(order("commit", "concordat", null)))
                .extracting(BranchResult::result)
                .containsExactly("done");
    }

    @Test
    void anExpectedBranchIsNotCommittedByAnAbort() {
        databaseReturns(new OrderResult(AbortResult.DONE, null));
        executor.expectOwnCommit(List.of(KEY));

        assertThat(executor.execute(order("abort", "concordat", null))).hasSize(1);

        verify(resource, times(0)).execute(Order.COMMIT, KEY);
    }

    @Test
    void prepareForAnotherProcessEndsTheBranchHeldUnderThatName() {
        databaseReturns(new OrderResult(Vote.REFUSED, null));

        assertThat(executor.execute(order("prepare", "concordat", "i-0")))
                .extracting(BranchResult::result)
                .containsExactly("refused");

        verify(resource).rollBackIfHeld(KEY);
    }

    @Test
    void rejectsOrdersOfAnotherCluster() {
        assertThatThrownBy(() -> executor.execute(order("commit", "other", null)))
                .hasMessageContaining("polled cluster concordat");

        verifyNoInteractions(resource);
    }
}
