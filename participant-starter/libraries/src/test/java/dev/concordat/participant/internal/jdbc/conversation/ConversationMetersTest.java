package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.adapter.micrometer.ConversationMeters;
import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.jdbc.conversation.HeldAdmission.Place;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.TransactionId;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConversationMetersTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    private final HeldAdmission admission = new HeldAdmission("i-1", HeldLimits.fixed(1, 2));
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void countsEachEndOfAWait() {
        new ConversationMeters(() -> List.of(admission)).bindTo(registry);
        Place only = enter(1, LONG);

        assertThatThrownBy(() -> enter(2, Duration.ofMillis(20))).hasMessageContaining("has waited");
        CompletableFuture<Place> waiting =
                CompletableFuture.supplyAsync(() -> enter(3, LONG), task -> new Thread(task).start());
        await().until(() ->
                registry.get("concordat.conversations.waiting").gauge().value() == 1);
        assertThatThrownBy(() -> enter(4, LONG)).hasMessageContaining("1 more are waiting");
        only.close();
        waiting.join();

        assertThat(registry.get("concordat.conversations.open").gauge().value()).isOne();
        assertThat(registry.get("concordat.conversation.waits").functionCounters())
                .hasSize(3)
                .allMatch(counter -> counter.count() == 1);
        assertThat(registry.get("concordat.conversation.wait.time")
                        .functionCounter()
                        .count())
                .isPositive();
    }

    private Place enter(int transaction, Duration timeLeft) {
        BranchScope scope = ConversationFixture.initiator(
                TransactionId.of(transaction, new byte[TransactionId.RANDOM_BYTES]), timeLeft);
        return admission.tryEnter(scope).orElseGet(() -> admission.enter(scope, false));
    }
}
