package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LeaderHintTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final TransactionId TRANSACTION = TransactionId.parse("01JD7V9K2M3N4P5Q6R7S8T9VWX");

    @Test
    void sameLeaderHintIsAppliedOnceAMinute() {
        AtomicLong now = new AtomicLong();
        LeaderHint hint = new LeaderHint(now::get);

        assertThat(hint.shouldSwitchTo("")).isFalse();
        assertThat(hint.shouldSwitchTo("http://n1")).isTrue();
        assertThat(hint.shouldSwitchTo("http://n1")).isFalse();
        assertThat(hint.shouldSwitchTo("http://n2")).isTrue();
        assertThat(hint.shouldSwitchTo("http://n1")).isTrue();
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(hint.shouldSwitchTo("http://n1")).isTrue();
    }

    @Test
    void hintedLeaderIsTriedFirst() {
        try (StubCoordinator follower = new StubCoordinator();
                StubCoordinator leader = new StubCoordinator()) {
            follower.respondWith(request -> new Response(200, "{\"leader\":\"" + leader.url() + "\"}"));
            CoordinatorClient client = TestClients.of(TestClients.settings(
                    List.of(URI.create(follower.url()), URI.create(leader.url() + "/")), null, BUDGET, BUDGET, BUDGET));

            client.leases()
                    .renew(
                            "c",
                            new ParticipantName("bank"),
                            "i-1",
                            new LeaseRequest("http://localhost:1", null, null, null),
                            BUDGET);
            client.commit(TRANSACTION, List.of(), BUDGET, BUDGET, true, null);

            assertThat(follower.decisions()).isEmpty();
            assertThat(leader.decisions()).hasSize(1);
        }
    }
}
