package dev.concordat.participant.internal.feature.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CallbackThreads;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limit on callbacks that wait for their outcome. */
class CallbackAdmissionTest {

    @AutoClose
    private final CallbackThreads threads = new CallbackThreads(1, 1, Duration.ZERO);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesListenersWhileTenThousandWait(boolean saga) {
        AtomicInteger transactions = new AtomicInteger();
        AtomicInteger sagaBranches = new AtomicInteger();
        AtomicInteger waiting = saga ? sagaBranches : transactions;
        CallbackAdmission admission = new CallbackAdmission(threads, transactions::get, sagaBranches::get);
        BranchScope scope = TestDefaults.scope(
                TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
                BranchRegistry.ofInitiator(new ParticipantName("shop"), false),
                Duration.ofMinutes(1),
                System::nanoTime,
                saga ? TestRules.SAGA : TestRules.CONVERSATION);

        waiting.set(9_999);
        admission.requireRoom(scope);
        assertThat(scope.branches().rollbackCause()).isEmpty();

        waiting.set(10_000);
        assertThatThrownBy(() -> admission.requireRoom(scope))
                .isInstanceOfSatisfying(
                        BranchRefusedException.class,
                        refused -> assertThat(refused.isOverload()).isTrue());
        assertThat(scope.branches().rollbackCause()).isPresent();
    }
}
