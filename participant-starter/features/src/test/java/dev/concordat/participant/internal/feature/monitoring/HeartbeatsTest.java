package dev.concordat.participant.internal.feature.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.HeartbeatClient;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeHeartbeat;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests what the caller and the log learn when the work of a transaction with heartbeats fails. */
class HeartbeatsTest {

    private static final Duration SILENCE = Duration.ofSeconds(5);

    private final AtomicLong nanos = new AtomicLong();
    private final HeartbeatClient client = mock();
    private final RuntimeException failure = new IllegalStateException("409");
    private final BranchScope scope = TestDefaults.scope(
            TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]),
            BranchRegistry.ofInitiator(new ParticipantName("orders"), false),
            Duration.ofSeconds(30),
            nanos::get);

    private Throwable failAfter(Duration age, boolean abortedForSilence) {
        CoordinatorClient coordinators = mock();
        when(coordinators.heartbeats()).thenReturn(client);
        when(client.nodeCount()).thenReturn(1);
        when(client.isAbortedForSilence(any())).thenReturn(abortedForSilence);
        TransactionFeature.Next next = mock();
        when(next.scope()).thenReturn(scope);
        when(next.<Object, RuntimeException>proceed(any(), any()))
                .thenAnswer(call -> call.<GlobalTransactionCallback<Object, RuntimeException>>getArgument(1)
                        .execute(null));
        Heartbeats heartbeats = new Heartbeats(SILENCE, TestDefaults.clusters(coordinators), mock());
        return catchThrowable(() -> heartbeats.begin(
                GlobalTransactionOptions.DEFAULTS,
                transaction -> {
                    assertThat(ScopeHeartbeat.announce(scope)).isPresent();
                    nanos.set(age.toNanos());
                    throw failure;
                },
                next));
    }

    @Test
    void abortForSilenceIsTheCauseInTheExceptionAndInTheLog() {
        assertThat(failAfter(SILENCE, true))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("concordat.heartbeat-timeout")
                .hasCause(failure);

        assertThat(scope.branches().rollbackCause()).hasValueSatisfying(cause -> {
            assertThat(cause.reason()).isEqualTo("deadline-passed");
            assertThat(cause.sentence()).startsWith("initiator-silent: ");
        });
    }

    @Test
    void otherFailureOfASlowTransactionPropagatesUnchanged() {
        assertThat(failAfter(SILENCE, false)).isSameAs(failure);

        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    @Test
    void failureBeforeTheHeartbeatTimeoutCausesNoQuery() {
        assertThat(failAfter(SILENCE.minusNanos(1), true)).isSameAs(failure);

        verify(client, never()).isAbortedForSilence(any());
    }
}
