package dev.concordat.participant.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.client.CoordinatorClient;
import dev.concordat.participant.internal.client.CoordinatorSettings;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Answer;
import java.net.URI;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests timed locks against coordinators that lose responses or fail. */
class TimedLockFaultsTest {

    private static final Answer GRANTED = new Answer(200, "{\"token\":7}");

    private final StubCoordinator first = new StubCoordinator();
    private final StubCoordinator second = new StubCoordinator();
    private final CoordinatorClient client = new CoordinatorClient(new CoordinatorSettings(
            List.of(URI.create(first.url()), URI.create(second.url())),
            null,
            Duration.ofSeconds(5),
            Duration.ofSeconds(5),
            Duration.ofMillis(500),
            null,
            false));
    private final CoordinatorTimedLocks locks = new CoordinatorTimedLocks(client::locks, "shop");

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    @Test
    void lostGrantIsRequestedAgainForTheSameHolder() {
        first.behave(request -> new Answer(0, ""));
        second.behave(request -> GRANTED);

        assertThat(locks.tryAcquire("job", Duration.ofMinutes(1)).orElseThrow().token())
                .isEqualTo(7);
        assertThat(second.requests().get(0).body())
                .isEqualTo(first.requests().get(0).body());
    }

    @Test
    void olderCoordinatorIsNotMistakenForAHeldLock() {
        first.behave(request -> new Answer(404, "{\"type\":\"urn:concordat:problem:not-found\"}"));

        assertThatThrownBy(() -> locks.tryAcquire("job", Duration.ofMinutes(1)))
                .hasMessageContaining("do not support locks");
    }

    @Test
    void unlockFailsIfRenewalsFailedForLongerThanTheTtl() {
        first.behave(request -> request.body().contains("token")
                ? new Answer(403, "{\"type\":\"urn:concordat:problem:forbidden\"}")
                : GRANTED);
        try (IntegrationLockRegistry registry = new IntegrationLockRegistry(locks, Duration.ofMillis(90))) {
            Lock lock = registry.obtain("job");
            assertThat(lock.tryLock()).isTrue();
            // Renewals are a third of the ttl apart.
            await().until(() -> first.requests().size() > 5);

            assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        }
    }
}
