package dev.concordat.participant.internal.adapter.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.CoordinatorSettings;
import dev.concordat.participant.internal.coordinator.client.NodeSource;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.feature.lock.CoordinatorTimedLocks;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import java.net.URI;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IntegrationLockRegistryTest {

    private final StubCoordinator coordinator = new StubCoordinator();
    private final CoordinatorClient client = TestClients.of(new CoordinatorSettings(
            NodeSource.of(List.of(URI.create(coordinator.url()))),
            null,
            Duration.ofSeconds(5),
            Duration.ofSeconds(5),
            Duration.ofMillis(500),
            null,
            false));
    private final CoordinatorTimedLocks locks =
            new CoordinatorTimedLocks(() -> TestDefaults.clusters(client), new ParticipantName("shop"));

    @AfterEach
    void stop() {
        locks.close();
        coordinator.close();
    }

    @Test
    void reentryAndUnlockFailIfRenewalsFailedForLongerThanTheTtl() {
        coordinator.respondWith(request -> request.body().contains("token")
                ? new Response(403, "{\"type\":\"urn:concordat:problem:forbidden\"}")
                : new Response(200, "{\"token\":7}"));
        try (IntegrationLockRegistry registry = new IntegrationLockRegistry(locks, Duration.ofMillis(90))) {
            Lock lock = registry.obtain("job");
            assertThat(lock.tryLock()).isTrue();
            await().pollInSameThread().until(() -> !lock.tryLock());

            assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        }
    }
}
